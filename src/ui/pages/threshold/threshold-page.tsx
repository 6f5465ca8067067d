import { useState, type ComponentProps, type ReactNode } from "react";
import {
  formatThresholdCommand,
  formatThresholdCsv,
  rangeValue,
  RECOVERED_CONDITION,
  UNKNOWN_CAPACITY,
  type LoadSearchPlan,
} from "../../../experiments/index.ts";
import type { RunSource } from "../../run/worker-pool/run-source.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { withWorkspaceTab } from "../../shared/navigation/route.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { OutlineButton, Select, ToolButton } from "../../shared/components/controls.tsx";
import { useSafeLoad } from "../../views/experiments/experiment-memory.ts";
import { ExperimentPage } from "../../views/experiments/experiment-page.tsx";
import { Command, resultFileName, SettingList, Warnings } from "../../views/experiments/experiment-parts.tsx";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import {
  parseThresholdUrl,
  thresholdHash,
  type ThresholdUrl,
} from "../../views/experiments/experiment-urls.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { visitRun } from "../../views/experiments/visit-run.ts";
import { loadZones, runColumns } from "./chart-data.ts";
import { RunsChart } from "./runs-chart.tsx";
import {
  MAX_THRESHOLD_RUNS,
  PRECISION,
  searchThreshold,
  type ThresholdRun,
  type ThresholdSearchState,
} from "./search-threshold.ts";
import {
  formatCapacity,
  formatRequestRate,
  formatTestedLoad,
  summarizeThreshold,
} from "./threshold-labels.ts";
import { DataTable } from "../../shared/components/data-table.tsx";
import "./threshold.css";

/**
 * Finds the highest load at which a system recovers from a fault on its own. Runs execute in the browser and
 * concentrate near the threshold.
 */
export function ThresholdPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams] = useState(() => parseThresholdUrl(of, query));
  return (
    <ExperimentPage kind="threshold" urlParams={urlParams} hash={thresholdHash(urlParams)}>
      {({ from, largeRun, isScalable }) => <Search {...{ from, urlParams, largeRun, isScalable }} />}
    </ExperimentPage>
  );
}

const SCALES = ["", "auto", "1/10", "1/100", "1/1000"];

interface SearchProps {
  readonly from: RunSource;
  readonly urlParams: ThresholdUrl;
}

interface Found {
  readonly plan?: LoadSearchPlan;
  readonly searchState: ThresholdSearchState;
}

function Search({
  from,
  urlParams,
  largeRun,
  isScalable,
}: SearchProps & Pick<SweepScenario, "largeRun" | "isScalable">): ReactNode {
  const { source } = from;
  const experiment = useExperiment<Found>(
    ["threshold", source, urlParams.range, urlParams.scale, urlParams.confirm],
    { searchState: { runs: [], expected: 0, isFinished: false } },
    async (pool, onProgress) => {
      const planned = await pool.call((api) => api.planLoadSearch(source, urlParams.range));
      if (!planned.ok) return planned.error;
      onProgress({ plan: planned.value });
      return searchThreshold(
        pool,
        source,
        planned.value,
        (state) => {
          onProgress({ searchState: state });
          const { safe, holds } = state.result ?? {};
          if (safe !== undefined && holds === "up-to" && source.set.length === 0)
            useSafeLoad.setState({ text: source.text, perSecond: safe.value });
        },
        urlParams,
      );
    },
  );
  const { plan, searchState } = experiment.results;
  const { runs, expected, result, isFinished } = searchState;
  return (
    <>
      <aside aria-label="What was run">
        <h2>Recovery threshold</h2>
        <ExperimentProgress
          experiment={experiment}
          runs={runs.length}
          expected={result === undefined || isFinished ? undefined : expected}
        />
        <label className="threshold-scale">
          Scale
          <Select
            value={urlParams.scale ?? ""}
            options={[...new Set([...SCALES, urlParams.scale ?? ""])].map(
              (scale) => [scale, scale || "full size"] as const,
            )}
            onChange={(scale) =>
              goTo(thresholdHash({ ...urlParams, scale: scale || undefined, confirm: false }))
            }
          />
        </label>
        {plan !== undefined && <Details {...{ from, urlParams, plan, searchState }} />}
      </aside>
      <main>
        {largeRun !== undefined && urlParams.scale === undefined && !isFinished && (
          <p className="experiment-warning">
            <b>Warning:</b> {largeRun} A search needs about 200 runs.{" "}
            {isScalable && (
              <a href={thresholdHash({ ...urlParams, scale: "auto" })}>Search at a smaller scale</a>
            )}
          </p>
        )}
        {plan !== undefined && experiment.phase !== "failed" && (
          <Results {...{ from, urlParams, plan, searchState }} isRunning={experiment.phase === "running"} />
        )}
      </main>
    </>
  );
}

interface DetailsProps extends SearchProps, Required<Found> {}

function Results(props: DetailsProps & { readonly isRunning: boolean }): ReactNode {
  const { from, urlParams, plan, isRunning } = props;
  const searchState = atLatestScale(props.searchState);
  const { runs, result, isFinished, capacity, warnings = [] } = searchState;
  const { sentence, more, caveat, next } = summarizeThreshold(plan, result, isFinished);
  // If runs stopped early because they exceeded `run.limits`, a longer duration would not help, so do not suggest one.
  const hasExceededLimits = result?.kind === "undecided" && runs.some((run) => run.hasStoppedEarly);
  const [parameter, range] = plan.vary;
  const open = ({ at, seed, extendedTo }: ThresholdRun): void => {
    const until = extendedTo === undefined ? [] : [["run.until", extendedTo] as const];
    void from
      .hashOf([[parameter, rangeValue(range, at)], ...until], seed)
      .then((hash) =>
        visitRun(
          hash,
          `${urlParams.scale === undefined ? "A run of the search" : "A full-size run"}, with ${formatTestedLoad(at)} req/s, seed ${seed}.`,
        ),
      );
  };
  const compare = async (): Promise<void> => goTo(withWorkspaceTab(await from.hashOf([]), "compare"));
  return (
    <>
      <h2 className="experiment-result">{sentence}</h2>
      <p className="experiment-lead">
        {more} {hasExceededLimits && "Some runs stopped early; raise run.limits, or reduce the load."}
        {next !== undefined && !hasExceededLimits && isFinished && (
          <a
            href={thresholdHash({
              ...urlParams,
              ...next.change,
              set: [...(urlParams.set ?? []), ...(next.change.set ?? [])],
            })}
          >
            {next.text}
          </a>
        )}
      </p>
      <p className="second">
        {caveat} {capacity !== undefined && formatCapacity(capacity)}
        {isFinished && isRunning && "Measuring the capacity without faults…"}
      </p>
      <Warnings warnings={warnings} />
      <LoadBand {...{ plan, searchState }} />
      <RunsChart searchState={searchState} onOpen={open} />
      <RunList searchState={searchState} onOpen={open} />
      <p className="actions">
        <OutlineButton onClick={() => void compare()}>Compare mitigations</OutlineButton>
      </p>
    </>
  );
}

/** For a scaled search, leaves out the runs at the smaller scale once the larger one has started, and those at full size. */
function atLatestScale(state: ThresholdSearchState): ThresholdSearchState {
  const { result, runs } = state;
  if (result === undefined || !("scaled" in result) || result.scaled.searches.length < 2) return state;
  const { searches, confirmation } = result.scaled;
  const fullSize = confirmation?.trials.reduce((sum, one) => sum + one.runs + one.undecided, 0) ?? 0;
  const last = result.runs - fullSize;
  const first = last - searches[1]!.runs;
  return { ...state, runs: runs.filter(({ seed }) => Number(seed) > first && Number(seed) <= last) };
}

/** Lists every run by seed, as an accessible alternative to the chart. */
function RunList({ searchState: { runs }, onOpen }: ComponentProps<typeof RunsChart>): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <details className="experiment-table" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>All runs as a list</summary>
      {isOpen && (
        <DataTable
          columns={["requests/s", "recovered: seeds", "not recovered: seeds", "inconclusive: seeds"]}
        >
          {runColumns(runs).map((column) => (
            <tr key={column.at}>
              <th scope="row">{formatTestedLoad(column.at)}</th>
              {[true, false, undefined].map((hasRecovered) => (
                <td key={String(hasRecovered)}>
                  {column.runs
                    .filter(({ didHold }) => didHold === hasRecovered)
                    .map((run) => (
                      <ToolButton key={run.seed} onClick={() => onOpen(run)}>
                        {run.seed}
                      </ToolButton>
                    ))}
                </td>
              ))}
            </tr>
          ))}
        </DataTable>
      )}
    </details>
  );
}

/** Shows the search configuration, and how to reproduce the result. */
function Details({ from, urlParams: { scale, confirm }, plan, searchState }: DetailsProps): ReactNode {
  const { title, engine, vary, constants } = plan;
  const [parameter, range] = vary;
  const { file, text, set } = from.source;
  const { result, runs, capacity, skippedFaultRuns } = searchState;
  const condition = RECOVERED_CONDITION.text;
  const inputs = { title, engine, file, set, parameter, range, condition };
  const record = { ...inputs, ...result, skippedFaultRuns, capacity, each: runs, text };
  const options = {
    vary,
    condition,
    set: plan.set,
    precision: PRECISION,
    maxRuns: MAX_THRESHOLD_RUNS,
    scale,
    confirm,
  };
  return (
    <>
      <SettingList
        title="Varied"
        entries={[[parameter, `${rangeValue(range, range.low)} to ${rangeValue(range, range.high)}`]]}
      />
      <SettingList title="Fixed" entries={constants} />
      <h3>Recovery condition</h3>
      <p>
        goodput, latency and backlogs return to normal; a run that is still draining is extended up to
        eightfold
      </p>
      {result !== undefined && (
        <>
          <h3>Download</h3>
          <p className="actions">
            <DownloadButton
              text={formatThresholdCsv(vary, result)}
              fileName={resultFileName(from, "threshold.csv")}
            >
              CSV
            </DownloadButton>
            <DownloadButton
              text={`${JSON.stringify(record, undefined, 1)}\n`}
              fileName={resultFileName(from, "threshold.json")}
            >
              JSON
            </DownloadButton>
          </p>
        </>
      )}
      <Command from={from} command={formatThresholdCommand(file, options)} />
    </>
  );
}

/** The label above each range of loads, which is hidden if the range is too narrow, and its entry in the legend. */
const ZONE_LABELS = {
  unknown: ["", "outcome unknown"],
  safe: ["Recovers", "recovers on its own"],
  unconfirmed: ["Most recover", "most runs recover, no safe load confirmed"],
  risky: ["At risk", "may not recover"],
  fragile: ["Metastable", "no recovery after a fault"],
  nearCapacity: ["No recovery", "no recovery, may be over capacity"],
  overCapacity: ["Overloaded", "over capacity even without faults"],
} as const;

interface Props {
  readonly plan: LoadSearchPlan;
  readonly searchState: ThresholdSearchState;
}

/** Draws the load axis, divided into zones where the system recovers, is metastable, or is overloaded. */
function LoadBand({ plan, searchState }: Props): ReactNode {
  const { high } = searchState.capacity ?? UNKNOWN_CAPACITY;
  const maxLoad = Math.max(plan.vary[1].high, plan.load * 1.1, high === Infinity ? 0 : high * 1.3);
  const top = Number(maxLoad.toPrecision(2));
  const zones = loadZones(plan, searchState, top);
  return (
    <div className="load-band">
      <div aria-hidden="true">
        {zones.map(({ id, from, to }) => (
          <div key={from} style={{ width: `${(100 * (to - from)) / top}%` }}>
            <b>{ZONE_LABELS[id][0]}</b>
            <i className={`zone-${id}`} />
          </div>
        ))}
        <i className="current-load" style={{ left: `${(100 * plan.load) / top}%` }} />
      </div>
      <ul aria-label="Outcome by load">
        {zones.map(({ id, from, to }) => (
          <li key={from}>
            <i className={`zone-${id}`} />
            {formatRequestRate(from)}–{formatRequestRate(to)} req/s: {ZONE_LABELS[id][1]}
          </li>
        ))}
        <li>
          <i className="current-load" />
          {formatRequestRate(plan.load)} req/s: current load
        </li>
      </ul>
    </div>
  );
}
