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
  const transform = isLogarithmic ? Math.log : (value: number): number => value;
  const invert = isLogarithmic ? Math.exp : (position: number): number => position;
  const [from, to] = [transform(low), transform(high)];
  return {
    isLogarithmic,
    bounds: Array.from({ length: HEAT_STEPS + 1 }, (_, step) =>
      step === 0 ? low : step === HEAT_STEPS ? high : invert(from + ((to - from) * step) / HEAT_STEPS),
    ),
    stepOf: (value) =>
      to === from
        ? HEAT_STEPS / 2
        : Math.min(
            HEAT_STEPS - 1,
            Math.max(0, Math.floor(((transform(value) - from) / (to - from)) * HEAT_STEPS)),
          ),
  };
}
