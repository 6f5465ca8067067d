import { useState, type ReactNode } from "react";
import {
  formatThresholdCommand,
  formatThresholdCsv,
  rangeValue,
  RECOVERED_CONDITION,
  type LoadSearchPlan,
} from "../../../experiments/index.ts";
import { pluralize } from "../../../base/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { ExperimentHeader } from "../../views/experiments/experiment-header.tsx";
import { useSweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { goTo } from "../../shared/navigation/url.ts";
import {
  parseThresholdUrl,
  thresholdHash,
  type ThresholdUrl,
} from "../../views/experiments/experiment-urls.ts";
import { formatCapacity, formatTestedLoad, summarizeThreshold } from "./threshold-labels.ts";
import { RunsChart } from "./runs-chart.tsx";
import { MAX_THRESHOLD_RUNS, PRECISION, type ThresholdRun } from "./search-threshold.ts";
import { useThresholdSearch, type ThresholdPageState } from "./use-threshold-search.ts";
import { runColumns } from "./chart-data.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import "./threshold.css";

/**
 * Finds the highest load at which a system recovers from a fault on its own. Runs execute in the browser and
 * concentrate near the threshold.
 */
export function ThresholdPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams] = useState(() => parseThresholdUrl(of, query));
  const document = useSweepScenario(urlParams);
  const search = useThresholdSearch(urlParams);
  const { from, plan, error } = search;
  const openDocument = (): void => void from?.hashOf([]).then(goTo);
  const cannotSearch = plan === undefined && error !== undefined;
  return (
    <>
      <ExperimentHeader kind="threshold" hash={thresholdHash(urlParams)} {...{ urlParams, document }} />
      <div className="threshold-page">
        {!cannotSearch && (
          <aside className="threshold-facts" aria-label="What was run">
            <h2>Recovery threshold</h2>
            <ThresholdDetails search={search} />
          </aside>
        )}
        <main>
          {cannotSearch ? (
            <>
              <p className="threshold-result">There is no recovery threshold to search for.</p>
              <p className="threshold-more" role="alert">
                {error}
              </p>
              {from !== undefined && (
                <button type="button" className="outline" onClick={openDocument}>
                  Open the run
                </button>
              )}
            </>
          ) : (
            <ThresholdResults {...{ urlParams, search }} />
          )}
        </main>
      </div>
    </>
  );
}

interface ThresholdResultsProps {
  readonly urlParams: ThresholdUrl;
  readonly search: ReturnType<typeof useThresholdSearch>;
}

function ThresholdResults({ urlParams, search }: ThresholdResultsProps): ReactNode {
  const { from, plan, searchState } = search;
  if (from === undefined || plan === undefined || searchState === undefined)
    return <p className="threshold-result">No result yet.</p>;
  const { sentence, more, caveat, next } = summarizeThreshold(
    plan,
    searchState.result,
    searchState.isFinished,
  );
  // If runs stopped early because they exceeded `run.limits`, a longer duration would not help, so do not suggest one.
  const hasExceededLimits =
    searchState.result?.kind === "undecided" && searchState.runs.some((run) => run.hasStoppedEarly);
  const [parameter, range] = plan.vary;
  const open = ({ at, seed, extendedTo }: ThresholdRun): void =>
    void from
      .hashOf(
        [
          [parameter, rangeValue(range, at)],
          ...(extendedTo === undefined ? [] : [["run.until", extendedTo] as const]),
        ],
        seed,
      )
      .then(goTo);
  return (
    <>
      <p className="threshold-result">{sentence}</p>
      <p className="threshold-more">
        {more}
        {hasExceededLimits && " Some runs stopped early; raise run.limits."}
        {next !== undefined && !hasExceededLimits && search.phase === "done" && (
          <>
            {" "}
            <a
              href={thresholdHash({
                ...urlParams,
                ...next.change,
                set: [...(urlParams.set ?? []), ...(next.change.set ?? [])],
              })}
            >
              {next.text}
            </a>
          </>
        )}
      </p>
      <p className="threshold-caveats second">
        {caveat} {searchState.capacity !== undefined && formatCapacity(searchState.capacity)}
      </p>
      {searchState.warnings?.map((warning) => (
        <p key={warning} className="threshold-caveats">
          <b>Warning:</b> {warning}
        </p>
      ))}
      <Progress search={search} />
      <RunsChart {...{ plan, searchState }} onOpen={open} />
      <RunList runs={searchState.runs} onOpen={open} />
      <p className="threshold-more">
        <button
          type="button"
          className="outline"
          onClick={() => void from.hashOf([]).then(compareMitigations)}
        >
          Compare mitigations
        </button>
      </p>
    </>
  );
}

/** Opens the Compare tab of the run at `hash`. */
function compareMitigations(hash: string): void {
  goTo(`${hash}${hash.includes("?") ? "&" : "?"}workspace=compare`);
}

function Progress({ search }: Pick<ThresholdResultsProps, "search">): ReactNode {
  const { phase, searchState, error, cancel, resume } = search;
  const runs = searchState?.runs.length ?? 0;
  const expected = Math.max(runs, searchState?.expected ?? 0);
  if (phase === "done") return null;
  if (phase === "running")
    return (
      <p className="threshold-progress actions">
        {searchState?.isFinished === true ? (
          <>
            <progress aria-label="Further runs" />
            Measuring capacity without faults…
          </>
        ) : (
          <>
            <progress max={expected} value={runs} aria-label="Runs computed" />
            {formatInteger(runs)}
            {searchState?.result !== undefined && ` of about ${formatInteger(expected)}`} runs
          </>
        )}
        <button type="button" className="textual" onClick={cancel}>
          Cancel
        </button>
      </p>
    );
  return (
    <p className="threshold-progress actions" role={phase === "failed" ? "alert" : undefined}>
      {phase === "failed" ? `The computation failed: ${error}.` : `Canceled after ${pluralize(runs, "run")}.`}
      <button type="button" className="textual" onClick={resume}>
        Resume
      </button>
    </p>
  );
}

interface Props {
  readonly runs: readonly ThresholdRun[];
  readonly onOpen: (run: ThresholdRun) => void;
}

/** Lists every run by seed, as an accessible alternative to the chart. */
function RunList({ runs, onOpen }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <details className="run-list" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>All runs as a list</summary>
      {isOpen && (
        <table>
          <thead>
            <tr>
              <th scope="col">requests/s</th>
              <th scope="col">recovered: seeds</th>
              <th scope="col">not recovered: seeds</th>
              <th scope="col">inconclusive: seeds</th>
            </tr>
          </thead>
          <tbody>
            {runColumns(runs).map((column) => (
              <tr key={column.at}>
                <th scope="row">{formatTestedLoad(column.at)}</th>
                {[true, false, undefined].map((hasRecovered) => (
                  <td key={String(hasRecovered)}>
                    {column.runs
                      .filter(({ didHold }) => didHold === hasRecovered)
                      .map((run) => (
                        <button key={run.seed} type="button" className="small" onClick={() => onOpen(run)}>
                          {run.seed}
                        </button>
                      ))}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </details>
  );
}

/** Shows the search configuration, the number of runs, and how to reproduce the result. */
function ThresholdDetails({ search }: { readonly search: ThresholdPageState }): ReactNode {
  const { from, plan, searchState, elapsedMs, workers } = search;
  if (plan === undefined || from === undefined) return null;
  const { vary, constants } = plan;
  const [parameter, range] = vary;
  const { source, isInGallery } = from;
  const command = formatThresholdCommand(source.file, {
    vary,
    condition: RECOVERED_CONDITION.text,
    set: plan.set,
    precision: PRECISION,
    maxRuns: MAX_THRESHOLD_RUNS,
  });
  const name = source.file.replace(/^.*\//, "").replace(/\.ya?ml$/, "");
  return (
    <>
      <h3>Varied</h3>
      <DefinitionList
        entries={[[parameter, `${rangeValue(range, range.low)} to ${rangeValue(range, range.high)}`]]}
      />
      <h3>Fixed</h3>
      <DefinitionList entries={constants} />
      <h3>Recovery condition</h3>
      <p>
        goodput, latency and backlogs return to normal; a run that is still draining is extended up to
        eightfold
      </p>
      <h3>Replications</h3>
      <DefinitionList
        entries={[
          ["runs with faults", formatInteger(searchState?.runs.length ?? 0)],
          ["took", `${formatInteger(elapsedMs / 1000)} s on ${workers} ${workers === 1 ? "core" : "cores"}`],
        ]}
      />
      {searchState?.result !== undefined && (
        <>
          <h3>Download</h3>
          <p className="actions">
            <DownloadButton
              text={formatThresholdCsv(vary, searchState.result)}
              fileName={`${name}.threshold.csv`}
            >
              CSV
            </DownloadButton>
            <DownloadButton text={jsonOf(search)} fileName={`${name}.threshold.json`}>
              JSON
            </DownloadButton>
            {!isInGallery && (
              <DownloadButton text={source.text} fileName={source.file.replace(/^.*\//, "")}>
                Scenario
              </DownloadButton>
            )}
          </p>
        </>
      )}
      <h3>Same result from a terminal</h3>
      <pre className="mono">{command.replaceAll(" --", " \\\n  --")}</pre>
      <CopyButton text={command} itemName="command" />
    </>
  );
}

function DefinitionList({ entries }: { readonly entries: LoadSearchPlan["constants"] }): ReactNode {
  return (
    <dl>
      {entries.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** Serializes the result together with all of its inputs. */
function jsonOf({ from, plan, searchState }: ThresholdPageState): string {
  const { title, engine, vary } = plan!;
  const [parameter, range] = vary;
  const { file, text, set } = from!.source;
  const { result, runs, capacity, skippedFaultRuns } = searchState!;
  const summary = {
    title,
    engine,
    file,
    set,
    parameter,
    range,
    condition: RECOVERED_CONDITION.text,
    ...result,
  };
  return `${JSON.stringify({ ...summary, skippedFaultRuns, capacity, each: runs, text }, undefined, 1)}\n`;
}
