import { useId, type ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import {
  isPassingSelfCheck,
  type CellSummary,
  type PreparedSweep,
  type Variations,
} from "../../../experiments/index.ts";
import { formatCoverage } from "../../../metrics/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { Curve } from "./charts/curve.tsx";
import { HeatMaps } from "./charts/heat-maps.tsx";
import {
  formatCellEstimate,
  formatCombination,
  getCellEstimate,
  measureTitle,
  worstCell,
  type Measure,
} from "./measure.ts";
import { RunTable } from "./run-table.tsx";
import { Scatters } from "./sample/scatter.tsx";
import type { SweepUrl } from "../../views/experiments/experiment-urls.ts";
import type { SweepRuns } from "./sweep-runs.ts";
import { TradeOff } from "./charts/trade-off.tsx";
import { toValuesForm } from "./form/values-form.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { Warnings } from "../../views/experiments/experiment-parts.tsx";
import { Select, Options } from "../../shared/components/controls.tsx";

interface ResultsProps {
  readonly document: SweepScenario;
  readonly vary: Variations;
  readonly runs: SweepRuns;
  readonly prepared: PreparedSweep;
  readonly isIdle: boolean;
  readonly urlParams: SweepUrl;
  readonly onViewChange: (news: Pick<SweepUrl, "show" | "cell" | "against">) => void;
}

/** Shows the charts that suit the number of varied parameters, and the runs of the selected combination. */
export function Results(props: ResultsProps): ReactNode {
  const { document, vary, runs, prepared, isIdle, urlParams, onViewChange } = props;
  const { units } = prepared;
  const summaries = runs.points.map((_, index) => runs.summaryOf(index));
  const results = runs.columns.results.filter(
    ({ name }) =>
      !isPassingSelfCheck(
        name,
        summaries.flatMap(({ checks }) => checks[name] ?? []),
      ),
  );
  const measure = results.find(({ name }) => name === urlParams.show) ?? results[0];
  if (measure === undefined)
    return (
      <p className="experiment-lead">
        This scenario has no metrics, checks or claims, so there is nothing to compare. Add{" "}
        <code>metrics</code> to it.
      </p>
    );
  const against = results.find(({ name }) => name === urlParams.against && name !== measure.name);
  const { cell } = urlParams;
  const isSample = vary.some(([, , together]) => together !== undefined);
  const selected = cell !== undefined && cell < runs.points.length ? cell : worstCell(summaries, measure);
  const onSelect = (chosen: number): void => onViewChange({ cell: chosen });
  const common = { vary, runs, measure, units, selected, onSelect };
  const summary = summaries[selected]!;
  const stoppedEarly = summaries.reduce((sum, one) => sum + one.stoppedEarly, 0);
  const censored = summaries.filter(({ metrics }) => metrics[measure.name]?.isCensored).length;
  const warnings = [
    stoppedEarly > 0 &&
      `${formatInteger(stoppedEarly)} of ${formatInteger(runs.done)} runs stopped early and are left out, which can bias the results. Raise run.limits, or reduce the load.`,
    censored > 0 &&
      `In ${pluralize(censored, "combination")}, ${measure.name} may be far off: it leaves out many requests that were still in flight at the end.`,
    ...prepared.warnings,
    ...(runs.done === runs.total ? runs.runWarnings.warnings() : []),
  ];
  return (
    <>
      <MeasureChoice {...{ results, measure, against, onViewChange }} hasSeveral={runs.points.length > 1} />
      {[measure, ...(against === undefined ? [] : [against])].map((shown) => (
        <LowestCoverage key={shown.name} {...{ runs, summaries }} measure={shown} />
      ))}
      <Warnings warnings={warnings.filter((warning) => warning !== false)} />
      <div className="sweep-pictures">
        {isSample && (
          <Scatters
            {...common}
            logarithmic={urlParams.vary.map(([, text]) => toValuesForm(text).kind === "log")}
          />
        )}
        {vary.length >= 2 && !isSample && <HeatMaps {...common} />}
        {against !== undefined && <TradeOff {...common} against={against} />}
        {vary.length >= 1 && against === undefined && !isSample && <Curve {...common} />}
      </div>
      <p className="sweep-estimate" aria-live="polite">
        <b>{formatCombination(runs.points[selected]!) || measureTitle(measure, units)}</b>{" "}
        {formatCellEstimate(getCellEstimate(summary, measure), measure, units, summary.runs)}
      </p>
      <RunTable {...{ runs, results, measure, units, selected, isIdle, document }} source={prepared.source} />
    </>
  );
}

/**
 * Warns how many requests a metric leaves out. For example, a latency is computed only from successful requests. The
 * fraction of requests included is the metric's coverage. The charts have no space to show it for every point, so this
 * shows the lowest coverage among all parameter combinations.
 */
function LowestCoverage({
  runs,
  summaries,
  measure,
}: Pick<ResultsProps, "runs"> & {
  readonly summaries: readonly CellSummary[];
  readonly measure: Measure;
}): ReactNode {
  const coverages = summaries.map((summary) => getCellEstimate(summary, measure).coverage);
  const fractions = coverages.map((one) =>
    one === undefined || one.requests === 0 ? Infinity : one.covered / one.requests,
  );
  const lowest = fractions.reduce((best, fraction, cell) => (fraction < fractions[best]! ? cell : best), 0);
  if (summaries.length < 2 || fractions[lowest] === Infinity) return null;
  return (
    <p className="quiet">
      Lowest coverage: with {formatCombination(runs.points[lowest]!)}, {measure.name}{" "}
      {formatCoverage(coverages[lowest])}.
    </p>
  );
}

interface MeasureChoiceProps {
  readonly results: readonly Measure[];
  readonly measure: Measure;
  readonly against: Measure | undefined;
  /** Whether there is more than one combination to compare. */
  readonly hasSeveral: boolean;
  readonly onViewChange: (news: Pick<SweepUrl, "show" | "against">) => void;
}

/** Selects the measure to plot and, optionally, a second measure for a trade-off chart. */
function MeasureChoice({
  results,
  measure,
  against,
  hasSeveral,
  onViewChange,
}: MeasureChoiceProps): ReactNode {
  const id = useId();
  const others = results.filter(({ name }) => name !== measure.name);
  return (
    <p className="sweep-choice actions quiet">
      <label htmlFor={id}>Show</label>
      <Select id={id} value={measure.name} onChange={(show) => onViewChange({ show })}>
        <Measures results={results} />
      </Select>
      {hasSeveral && others.length > 0 && (
        <>
          <label htmlFor={`${id}-against`}>plotted against</label>
          <Select
            id={`${id}-against`}
            value={against?.name ?? ""}
            onChange={(name) => onViewChange({ against: name })}
          >
            <option value="">nothing</option>
            <Measures results={others} />
          </Select>
        </>
      )}
    </p>
  );
}

const GROUPS = [
  ["metric", "Metrics"],
  ["check", "Checks"],
  ["claim", "Claims"],
] as const;

function Measures({ results }: Pick<MeasureChoiceProps, "results">): ReactNode {
  return GROUPS.map(([kind, title]) => {
    const members = results.filter((one) => one.kind === kind);
    return members.length === 0 ? null : (
      <optgroup key={kind} label={title}>
        <Options options={members.map(({ name }) => name)} />
      </optgroup>
    );
  });
}
