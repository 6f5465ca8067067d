import { scaleLinear, scaleLog } from "d3";
import { clamp } from "../../../../base/index.ts";

/** A discrete color scale for a heat map. */
export interface HeatScale {
  /** Step boundaries in ascending order. There is one more boundary than there are steps. */
  readonly bounds: readonly number[];
  readonly isLogarithmic: boolean;
  /** Returns the index of the color for a value, from 0 to {@link HEAT_STEPS} − 1. */
  stepOf(value: number): number;
}

export const HEAT_STEPS = 8;

/** Returns a logarithmic scale if all values are positive and are not proportions, and a linear scale otherwise. */
export function heatScale(values: readonly number[], isProportion: boolean): HeatScale {
  const low = isProportion ? 0 : Math.min(...values);
  const high = isProportion ? 1 : Math.max(...values);
  const isLogarithmic = !isProportion && low > 0;
  const scale = (isLogarithmic ? scaleLog() : scaleLinear()).domain([low, high]).range([0, HEAT_STEPS]);
  return {
    isLogarithmic,
    bounds: Array.from({ length: HEAT_STEPS + 1 }, (_, step) =>
      step === 0 ? low : step === HEAT_STEPS ? high : scale.invert(step),
    ),
    stepOf: (value) => clamp(Math.floor(scale(value)), 0, HEAT_STEPS - 1),
  };
}
