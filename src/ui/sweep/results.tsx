import { useCallback, type ReactNode } from "react";
import type { PreparedSweep, Variations } from "../../experiments/index.ts";
import { countText } from "../format/time.ts";
import { Curve } from "./curve.tsx";
import { HeatMaps } from "./heat-maps.tsx";
import { isPartial, tellCell, worstCell } from "./measure.ts";
import { MeasureChoice } from "./measure-choice.tsx";
import { measureTitle, setText, shortPaths, toldText } from "./measure-words.ts";
import { RunTable } from "./run-table.tsx";
import { Scatters } from "./sample/scatter.tsx";
import type { SweepAddress } from "./sweep-address.ts";
import type { SweepRuns } from "./sweep-runs.ts";
import { hasNumbers } from "./places.ts";
import { TradeOff } from "./trade-off.tsx";
import { toValuesForm } from "./values-form.ts";
import type { SweptDocument } from "./use-document.ts";

interface Props {
  readonly document: SweptDocument;
  readonly vary: Variations;
  readonly runs: SweepRuns;
  readonly prepared: PreparedSweep;
  readonly isStill: boolean;
  readonly address: SweepAddress;
  readonly onLook: (news: Pick<SweepAddress, "show" | "cell" | "against">) => void;
}

/** The results of a sweep, by the number of parameters that vary, and the runs of the selected combination. */
export function Results({ document, vary, runs, prepared, isStill, address, onLook }: Props): ReactNode {
  const select = useCallback((cell: number) => onLook({ cell }), [onLook]);
  const { units } = prepared;
  const { results } = runs.columns;
  const measure = results.find(({ name }) => name === address.show) ?? results[0];
  if (measure === undefined)
    return (
      <p className="sweep-empty">
        This scenario names no metrics, checks or claims: there is nothing to compare. Add `metrics` to it.
      </p>
    );
  const against = results.find(({ name }) => name === address.against && name !== measure.name);
  const { cell } = address;
  const isSample = vary.some(([, , together]) => together !== undefined);
  const summaries = runs.points.map((_, index) => runs.summaryOf(index));
  const selected = cell !== undefined && cell < runs.points.length ? cell : worstCell(summaries, measure);
  const common = { vary, runs, measure, units, selected, onSelect: select };
  const summary = summaries[selected]!;
  const stoppedEarly = summaries.reduce((sum, one) => sum + one.stoppedEarly, 0);
  return (
    <>
      <MeasureChoice {...{ results, measure, against, onLook }} hasSeveral={runs.points.length > 1} />
      {stoppedEarly > 0 && (
        <p className="sweep-told">
          {countText(stoppedEarly)} of {countText(runs.done)} runs stopped early and are left out, which can
          bias the results. Raise <code>run.budget</code>.
        </p>
      )}
      <div className="sweep-pictures">
        {isSample && (
          <Scatters
            {...common}
            logarithmic={address.vary.map(([, text]) => toValuesForm(text).kind === "log")}
          />
        )}
        {vary.length >= 2 && !isSample && <HeatMaps {...common} />}
        {against !== undefined && <TradeOff {...common} against={against} />}
        {vary.length >= 1 && against === undefined && !isSample && (
          <figure>
            <figcaption>
              <b>{vary.length === 1 ? measureTitle(measure, units) : curveTitle(vary, runs, selected)}</b>
              <span>
                {`${hasNumbers(vary[0]![1]) ? "Band" : "Line"}: 95% confidence.`}
                {measure.kind === "metric" && runs.seeds >= 10 && " Dashed: one run in ten is worse."}
                {summaries.some((one) => isPartial(one, measure)) && " Hollow: not every run has a number."}
              </span>
            </figcaption>
            <Curve {...common} axis={0} height={280} />
          </figure>
        )}
      </div>
      <p className="sweep-told" aria-live="polite">
        <b>{setText(runs.points[selected]!) || measureTitle(measure, units)}</b>{" "}
        {toldText(tellCell(summary, measure), measure, units, summary.runs)}
      </p>
      <RunTable {...{ runs, measure, units, selected, isStill, document }} source={prepared.source} />
    </>
  );
}

function curveTitle(vary: Variations, runs: SweepRuns, selected: number): string {
  const [name] = shortPaths(vary.map(([path]) => path));
  return `With ${setText(runs.points[selected]!.slice(1))}, by ${name!}`;
}
