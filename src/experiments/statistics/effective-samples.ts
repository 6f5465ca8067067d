/**
 * Maximum number of bins that a long series is averaged into. This bounds the work and still reveals correlations
 * longer than one bin.
 */
const MAX_BINS = 2_000;
/**
 * Autocorrelations are summed up to a lag of this many times the autocorrelation time estimated so far (the automatic
 * windowing of Sokal, "Monte Carlo methods in statistical mechanics", 1997).
 */
const WINDOW = 5;
/**
 * The minimum number of lags to sum. Without it, a weak but long-lived correlation, as in a multi-server queue, would
 * end the summation too early.
 */
const MIN_LAGS = 25;

/**
 * Returns the effective sample size of an autocorrelated series: its length divided by its integrated autocorrelation
 * time. A long series is binned first, so the result errs low and is at most `MAX_BINS`. Returns Infinity if all
 * values are equal.
 */
export function effectiveSamples(values: readonly number[]): number {
  const bins = binsOf(values);
  const mean = bins.reduce((sum, value) => sum + value, 0) / bins.length;
  const deviations = bins.map((value) => value - mean);
  const productAt = (lag: number): number => {
    let sum = 0;
    for (let index = lag; index < deviations.length; index++)
      sum += deviations[index]! * deviations[index - lag]!;
    return sum;
  };
  const variance = productAt(0);
  if (variance === 0) return Infinity;
  let time = 1;
  for (let lag = 1; lag < bins.length / 2 && lag <= Math.max(MIN_LAGS, WINDOW * time); lag++)
    time += (2 * productAt(lag)) / variance;
  return bins.length / Math.max(1, time);
}

/** Averages a series into at most 2,000 bins. */
export function binsOf(values: readonly number[]): readonly number[] {
  return binMeans(values, Math.ceil(values.length / MAX_BINS));
}

/** Returns the means of consecutive groups of `size` values. An incomplete last group is dropped. */
export function binMeans(values: readonly number[], size: number): readonly number[] {
  if (size <= 1) return values;
  return Array.from({ length: Math.floor(values.length / size) }, (_, bin) => {
    let sum = 0;
    for (let index = bin * size; index < (bin + 1) * size; index++) sum += values[index]!;
    return sum / size;
  });
}
