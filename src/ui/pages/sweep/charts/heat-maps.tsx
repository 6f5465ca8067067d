import type { ReactNode } from "react";
import { combinationsOf, countCombinations } from "../../../../experiments/index.ts";
import { HEAT_STEPS, heatScale } from "./heat-scale.ts";
import { HeatMap } from "./heat-map.tsx";
import { isPartial, getCellEstimate } from "../measure.ts";
import {
  formatMeasureNumber,
  isProportionMeasure,
  measureTitle,
  formatCombination,
} from "../measure-labels.ts";
import { valueIndicesOf } from "./layout.ts";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";

type MapProps = Parameters<typeof HeatMap>[0];

/**
 * Renders one heat map if two parameters vary. If more vary, renders one heat map for each combination of the remaining
 * parameters, all with the same color scale.
 */
export function HeatMaps(props: Omit<MapProps, "scale" | "rest">): ReactNode {
  const { vary, runs, measure, units } = props;
  const values = runs.points.flatMap((_, cell) => getCellEstimate(runs.summaryOf(cell), measure).value ?? []);
  const scale = heatScale(values, isProportionMeasure(measure, units));
  const others = vary.slice(2);
  const rests = Array.from({ length: countCombinations(others) }, (_, index) =>
    valueIndicesOf(others, index),
  );
  return (
    <figure className={others.length > 0 ? "heat-maps several" : "heat-maps"}>
      <figcaption>
        <b>{measureTitle(measure, units)}</b>
        {scale.isLogarithmic && scale.bounds[0]! < scale.bounds.at(-1)! && <span>Colors: log scale.</span>}
        {runs.points.some((_, cell) => isPartial(runs.summaryOf(cell), measure)) && (
          <span>* Some runs have no value.</span>
        )}
      </figcaption>
      <div className={others.length > 0 ? "multiples" : undefined}>
        {combinationsOf(others).map((set, index) => (
          <div key={formatCombination(set)}>
            {set.length > 0 && <p className="multiple-of">{formatCombination(set)}</p>}
            <div className="heat-scroll">
              <HeatMap {...props} scale={scale} rest={rests[index]!} />
            </div>
          </div>
        ))}
      </div>
      <HeatLegend {...{ scale, measure, units }} />
    </figure>
  );
}

function HeatLegend({ scale, measure, units }: Pick<MapProps, "scale" | "measure" | "units">): ReactNode {
  if (!scale.bounds.every(Number.isFinite)) return null;
  const isFlat = scale.bounds[0] === scale.bounds.at(-1);
  if (isFlat) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <div className="heat-key" aria-hidden="true">
      {Array.from({ length: HEAT_STEPS }, (_, step) => (
        <i key={step} style={{ background: `var(--q-${step})` }} />
      ))}
      {scale.bounds
        .filter((_, index) => index % 2 === 0)
        .map((bound, index, shown) => (
          <span key={uniqueKey(bound)} style={{ left: `${(100 * index) / (shown.length - 1)}%` }}>
            {formatMeasureNumber(bound, measure, units)}
          </span>
        ))}
    </div>
  );
}
