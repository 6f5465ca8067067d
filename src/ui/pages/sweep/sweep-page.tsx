import { useState, type ReactNode } from "react";
import { recall, remember, type Draft } from "../../views/experiments/experiment-memory.ts";
import { OptimizeView, type OptimizeProps } from "./optimize/optimize-view.tsx";
import { SensitivityView } from "./sensitivity/sensitivity-view.tsx";
import { parseSamplePlan, parseSweepPlan } from "./form/parse-plan.ts";
import { Results } from "./results.tsx";
import { useVariations } from "./sample/use-variations.ts";
import { parseSweepUrl, sweepHash, type SweepUrl } from "../../views/experiments/experiment-urls.ts";
import { metricsOf, SweepForm } from "./form/sweep-form.tsx";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { useSweep, type SweepResults } from "./use-sweep.ts";
import { initialParamValues, toFactorTexts } from "./form/values-form.ts";
import { formatInteger } from "../../shared/format/time.ts";
import type { Settings } from "../../shared/navigation/route.ts";
import { OutlineButton, TextButton } from "../../shared/components/controls.tsx";
import { RunLength } from "./form/run-length.tsx";
import { SAMPLE_METHOD_LABELS } from "./sample/choose-sample.tsx";
import { sweepCommand, sweepRecord } from "./sweep-command.ts";
import "./sweep.css";
import { findParam } from "../../../scenario/migrate/v1-params.ts";
import { ExperimentPage } from "../../views/experiments/experiment-page.tsx";
import { Command, resultFileName, SettingList } from "../../views/experiments/experiment-parts.tsx";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { csvFormatRow } from "d3-dsv";
import {
  csvHeader,
  csvRows,
  parquetTable,
  rowObject,
  unitsOf,
  type ResultRecord,
} from "../../../experiments/index.ts";
import { saveFile } from "../../shared/browser/save-file.ts";

/** Runs a sweep (every combination of values, each with many seeds), a sensitivity analysis, or an optimization. */
export function SweepPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams, setUrlParams] = useState(() => parseSweepUrl(of, query));
  const { form = "sweep", sensitivity, constraint } = urlParams;
  const kind = constraint === undefined ? (sensitivity === true ? "sensitivity" : form) : "optimize";
  return (
    <ExperimentPage {...{ kind, urlParams }} hash={sweepHash(urlParams)}>
      {(document) => <Experiment {...{ document, urlParams, setUrlParams }} />}
    </ExperimentPage>
  );
}

/** Default number of seeds per combination. */
const DEFAULT_SEEDS = 20;

interface ExperimentProps {
  readonly document: SweepScenario;
  readonly urlParams: SweepUrl;
  readonly setUrlParams: (url: SweepUrl) => void;
}

function Experiment({ document, urlParams, setUrlParams }: ExperimentProps): ReactNode {
  const { seeds: _, sensitivity, constraint, cost = "", ...rest } = urlParams;
  const plan = constraint === undefined ? undefined : parseSweepPlan(urlParams.vary, 1);
  if (plan !== undefined)
    return (
      <OptimizeView
        {...{ document, urlParams }}
        vary={plan}
        onChange={() => {
          remember(urlParams, { goal: { constraint: constraint!, cost } });
          setUrlParams({ ...rest, form: "optimize" });
        }}
      />
    );
  if (sensitivity !== true) return <SweepView {...{ document, urlParams, setUrlParams }} />;
  // A sensitivity analysis ranks all of the scenario's parameters unless the URL names some.
  const factors = rest.vary.length > 0 ? rest.vary : initialVary(document.params);
  return (
    <SensitivityView
      document={document}
      urlParams={{ ...urlParams, vary: factors }}
      onVary={(vary) => setUrlParams({ ...rest, vary })}
      onChange={() => setUrlParams({ ...rest, vary: factors, form: "sensitivity" })}
    />
  );
}

const FORMS = {
  sweep: [
    "Sweep",
    "Every combination of values is run with every seed. You can open each run behind a result at the relevant time.",
  ],
  sensitivity: [
    "Sensitivity analysis",
    "Ranks the settings by their effect on each metric. Use it when there are too many settings to sweep.",
  ],
  optimize: [
    "Optimization",
    "Finds the cheapest combination of values that meets a constraint in 95% of runs.",
  ],
} as const;

function SweepView({ document, urlParams, setUrlParams }: ExperimentProps): ReactNode {
  const { form } = urlParams;
  const [title, explanation] = FORMS[form ?? "sweep"];
  const [draft, setDraft] = useState(() => initialDraft(document, urlParams));
  const [goal, setGoal] = useState(() => recall(urlParams).goal ?? { constraint: "", cost: "" });
  const { vary, seeds, metrics = [], sample } = urlParams;
  const { variations, isPending = false } = useVariations(document.from.source, vary, seeds ?? 1, sample);
  const plan = variations && seeds !== undefined ? { vary: variations, seeds, metrics } : undefined;
  const [isEditing, setEditing] = useState(
    plan === undefined && (sample === undefined || seeds === undefined),
  );
  const sweep = useSweep(document, plan);
  const { runs, prepared, isRefused = false } = sweep.results;
  const begin = (patch: Partial<SweepUrl>): void => {
    const { cell: _, sample: __, form: ___, ...rest } = urlParams;
    const extraMetrics = metricsOf(draft);
    setUrlParams({
      ...rest,
      vary: draft.vary,
      metrics: extraMetrics,
      ...(draft.sample === undefined || form !== undefined ? {} : { sample: draft.sample }),
      ...(extraMetrics.length === 0 ? {} : { show: extraMetrics[0]! }),
      ...patch,
    });
    setEditing(false);
  };
  return (
    <>
      <aside aria-label={isEditing ? "What to run" : "What was run"}>
        <h2>{title}</h2>
        {isPending && !isEditing ? (
          <p className="quiet">Reading the combinations…</p>
        ) : isEditing || plan === undefined || isRefused ? (
          <SweepForm
            {...{ document, draft, form, goal }}
            onChange={(next) => {
              setDraft(next);
              remember(urlParams, { draft: next });
              // Once the form differs from the URL, a reload has to restore the form instead.
              if (seeds === undefined && vary.length > 0) setUrlParams({ ...urlParams, vary: [] });
            }}
            onGoalChange={(next) => {
              setGoal(next);
              remember(urlParams, { goal: next });
            }}
            onRun={() => {
              if (form === "sensitivity") return begin({ sensitivity: true });
              if (form === "optimize")
                return begin({ constraint: goal.constraint.trim(), cost: goal.cost.trim() });
              begin({ seeds: draft.seeds });
              // An unchanged plan continues where it was canceled.
              sweep.retry();
            }}
            onLeave={runs === undefined ? undefined : () => setEditing(false)}
          />
        ) : (
          <SweepDetails
            {...{ document, urlParams, sweep }}
            onChange={() => {
              sweep.cancel();
              setEditing(true);
            }}
          />
        )}
      </aside>
      <main>
        {plan === undefined || runs === undefined || prepared === undefined ? (
          <p className="experiment-lead">{explanation}</p>
        ) : (
          <Results
            {...{ document, urlParams, runs, prepared }}
            vary={plan.vary}
            isIdle={sweep.phase !== "running"}
            onViewChange={(patch) => setUrlParams({ ...urlParams, ...patch })}
          />
        )}
      </main>
    </>
  );
}

function initialVary(params: SweepScenario["params"]): Settings {
  return params.map((param) => [param.name, initialParamValues(param)]);
}

/** Initializes the form from the URL. If the URL varies nothing, uses the last draft or the scenario's parameters. */
function initialDraft({ params }: SweepScenario, urlParams: SweepUrl): Draft {
  const { vary, seeds = DEFAULT_SEEDS, metrics = [], sample } = urlParams;
  const rest = { seeds, metrics: metrics.join(", "), ...(sample === undefined ? {} : { sample }) };
  if (vary.length > 0) return { vary: vary.map(withValues), ...rest };
  const defaults = initialVary(urlParams.form === "sensitivity" ? params : params.slice(0, 1));
  return recall(urlParams).draft ?? { vary: defaults, ...rest };

  /** Fills in default values, since a link from a slider specifies only the parameter name. */
  function withValues([name, text]: Draft["vary"][number]): Draft["vary"][number] {
    const declared = findParam(params, name);
    return [name, text === "" && declared !== undefined ? initialParamValues(declared) : text];
  }
}

interface Props extends Omit<OptimizeProps, "vary"> {
  readonly sweep: ReturnType<typeof useSweep>;
}

/** Shows a sweep's configuration, its progress, and how to reproduce it. */
function SweepDetails({ document, urlParams, sweep, onChange }: Props): ReactNode {
  const { vary, sample, seeds = 1 } = urlParams;
  const plan = parseSamplePlan(sample ?? "");
  const { params, faults, from } = document;
  const pathOf = (name: string): string => findParam(params, name)?.path ?? name;
  const fixedParams = params
    .filter(({ path }) => vary.every(([name]) => pathOf(name) !== path))
    .map(({ name, value }) => [name, value] as const);
  // If a fault setting is varied, the faults differ between combinations.
  const areFaultsFixed = vary.every(([name]) => !pathOf(name).startsWith("faults"));
  const fixedSettings: Settings =
    faults.length === 0 || !areFaultsFixed ? fixedParams : [...fixedParams, ["fault", faults.join(", ")]];
  const lists = (plan === undefined ? vary : toFactorTexts(vary)).map(
    ([name, values]) => [name, values.replace(/,\s*/g, ", ")] as const,
  );
  const command = sweepCommand(from.source, urlParams, params);
  const { runs, restored } = sweep.results;
  return (
    <>
      <SettingList
        title="Varied"
        entries={
          plan === undefined
            ? lists
            : [...lists, ["a sample", `${formatInteger(plan.points)}, ${SAMPLE_METHOD_LABELS[plan.method]}`]]
        }
      />
      <SettingList title="Fixed" entries={fixedSettings} />
      <SettingList
        title="Replications"
        entries={[["seeds", seeds === 1 ? "1" : `1 to ${formatInteger(seeds)}`]]}
      />
      <RunLength {...{ document, vary }} />
      <ExperimentProgress
        experiment={{ ...sweep, cached: sweep.cached + restored }}
        runs={runs?.done ?? 0}
        expected={runs?.total}
        bound="exactly"
      />
      <p className="actions">
        <OutlineButton onClick={onChange}>
          {sweep.phase === "running" ? "Cancel and change" : "Change and run again"}
        </OutlineButton>
      </p>
      <Downloads
        {...{ document, command }}
        sweep={sweep.results}
        record={sweepRecord(from.source, urlParams, params)}
      />
      <Command {...{ from, command }} />
    </>
  );
}

interface DownloadsProps {
  readonly document: SweepScenario;
  readonly sweep: SweepResults;
  /** The command line that produces the same rows. */
  readonly command: string;
  readonly record: ResultRecord;
}

/** Offers the results for download, with one row per completed run. */
function Downloads({ document, sweep, command, record }: DownloadsProps): ReactNode {
  const { runs, prepared } = sweep;
  if (runs === undefined || prepared === undefined) return null;
  const { columns } = runs;
  const save = (extension: string, content: BlobPart): void =>
    saveFile(resultFileName(document.from, `sweep.${extension}`), new Blob([content]));
  const csv = (): void => {
    const { engine, scenario } = record;
    const from = csvFormatRow([engine, scenario]);
    const lines = csvRows(columns, runs.rows).map((line) => `${line},${from}\n`);
    save("csv", `${csvHeader(columns)},engine,scenario\n${lines.join("")}`);
  };
  const json = (): void => {
    const rows = runs.rows.map((row) => rowObject(columns, row));
    save(
      "json",
      `${JSON.stringify({ title: document.title, ...record, command, units: unitsOf(columns), rows }, undefined, 1)}\n`,
    );
  };
  const parquet = async (): Promise<void> =>
    save("parquet", await parquetTable(columns, [runs.rows], record));
  return (
    <>
      <h3>Download, with provenance</h3>
      <p className="actions">
        {Object.entries({ CSV: csv, Parquet: parquet, JSON: json }).map(([label, download]) => (
          <TextButton key={label} onClick={() => void download()}>
            {label}
          </TextButton>
        ))}
      </p>
    </>
  );
}
