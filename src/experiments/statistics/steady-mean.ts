import tQuantile from "@stdlib/stats-base-dists-t-quantile";
import type { Estimate } from "./estimate.ts";
import { createMoments, exp, ln } from "../../base/index.ts";

/**
 * The result of estimating the steady-state mean of a series of `values` measurements:
 *
 * - `found`: the mean was computed after discarding the first `warmUp` measurements.
 * - `too-short`: there is no estimate, because a reliable one needs `atLeast` measurements.
 */
export type SteadyMean =
  | (Estimate & { readonly kind: "found"; readonly values: number; readonly warmUp: number })
  | { readonly kind: "too-short"; readonly values: number; readonly atLeast: number };

/**
 * Minimum number of values, such as request latencies, for an estimate. In a multi-server system, queues build up only
 * occasionally, and a shorter series could miss all such periods. The latencies would then wrongly appear uncorrelated.
 */
const MIN_VALUES = 10_000;
const MIN_EFFECTIVE_SAMPLES = 400;
/**
 * A safety factor for the length that `steadyMean` recommends when a series is too short. A short series underestimates
 * its own autocorrelation, and therefore also the length that is needed.
 */
const LENGTH_MARGIN = 2;

/**
 * Estimates the steady-state mean of an autocorrelated series, such as request latencies, that starts with a warm-up.
 *
 * `pilot` is an independent series of the same process and about the same length. It is used to find the warm-up, and
 * to decide whether `values` is long enough.
 *
 * Making that decision from `values` would bias the result. A series that happens to contain no long busy period looks
 * long enough, but it underestimates both the mean and the variance. For M/M/1 at ρ = 0.8 with 16,000 requests, only
 * about half of the resulting confidence intervals would contain the true mean.
 */
export function steadyMean(
  values: readonly number[],
  pilot: readonly number[],
  confidence: number,
): SteadyMean {
  const tooShort = (atLeast: number): SteadyMean => ({
    kind: "too-short",
    values: values.length,
    // This is the series length that the user is told to collect next, so it must exceed the current length. The
    // argument is estimated from a different series (`pilot`) and may be too low. In that case, ask for `LENGTH_MARGIN`
    // times the current length.
    atLeast: Math.max(
      MIN_VALUES,
      Math.ceil((atLeast > values.length ? atLeast : LENGTH_MARGIN * values.length) / 1000) * 1000,
    ),
  });
  const warmUp = findWarmUp(pilot);
  const warmUpLength = warmUp.kind === "found" ? warmUp.truncationPoint : 0;
  const effective = pilot.length - warmUpLength < 2 ? Infinity : effectiveSamples(pilot.slice(warmUpLength));
  const needed =
    warmUpLength + ((pilot.length - warmUpLength) * LENGTH_MARGIN * MIN_EFFECTIVE_SAMPLES) / effective;
  if (warmUp.kind === "too-short") return tooShort(Math.max(needed, warmUp.atLeast));
  if (effective < MIN_EFFECTIVE_SAMPLES || values.length < Math.max(MIN_VALUES, 2 * warmUpLength))
    return tooShort(Math.max(needed, 2 * warmUpLength));
  return {
    kind: "found",
    values: values.length,
    warmUp: warmUpLength,
    ...seriesMean(values.slice(warmUpLength), confidence),
  };
}

/** Between 10 and 30 batches are enough, and more gain little (Schmeiser, "Batch size effects", Operations Research 1982). */
const BATCHES = 20;
/**
 * If the values of a series are highly skewed, `seriesMean` raises the upper confidence limit of their mean. The
 * increase is proportional to this constant. It was calibrated on M/G/1 queues with lognormal service times (squared
 * coefficient of variation up to 8.5).
 */
const TAIL_WEIGHT = 20;

/**
 * Returns the mean of a stationary, autocorrelated series of at least 20 values, with a batch-means interval. The interval is corrected
 * for correlation between batches and for skewness (Tafazzoli & Wilson, "N-Skart", IEEE Transactions on Automatic Control 2011;
 * Willink 2005). The caller removes the warm-up and decides whether the series is long enough.
 */
export function seriesMean(values: readonly number[], confidence: number): Estimate {
  const batchSize = Math.floor(values.length / BATCHES);
  // If the values do not divide evenly into batches, drop the extra ones from the start, which is closest to the
  // warm-up.
  const means = binMeans(values.slice(values.length - batchSize * BATCHES), batchSize);
  const { value, low, high } = correctedInterval(means, confidence);
  if (low === high) return { value, low, high };
  // Raise the upper confidence limit if the series is skewed: a sample from a heavy-tailed distribution usually lacks
  // the rare large values, so its mean is too low. The increase is proportional to skewness² / sample size, as in
  // Cochran's rule (Sampling Techniques, 1977, §2.15). Skewness is measured on up to 2,000 bin averages, because the 20
  // batch means above are too few to reveal a heavy tail.
  const skewness = skewnessOf(binsOf(values));
  const allowance = (TAIL_WEIGHT * skewness * skewness) / effectiveSamples(values);
  return { value, low, high: high + (high - value) * allowance };
}

function skewnessOf(values: readonly number[]): number {
  const { count, mean, squares } = createMoments(values);
  if (squares === 0) return 0;
  const cubes = values.reduce((sum, value) => sum + (value - mean) * (value - mean) * (value - mean), 0);
  return (cubes * Math.sqrt(count)) / (squares * Math.sqrt(squares));
}

function correctedInterval(means: readonly number[], confidence: number): Estimate {
  const count = means.length;
  const value = means.reduce((sum, mean) => sum + mean, 0) / count;
  const deviations = means.map((mean) => mean - value);
  const sumOf = (term: (deviation: number, index: number) => number): number =>
    deviations.reduce((sum, deviation, index) => sum + term(deviation, index), 0);
  const squares = sumOf((deviation) => deviation * deviation);
  if (squares === 0) return { value, low: value, high: value };
  const lagOneProducts = sumOf((deviation, index) => (index === 0 ? 0 : deviation * deviations[index - 1]!));
  const autocorrelation = Math.max(0, lagOneProducts / squares);
  const error = Math.sqrt((((1 + autocorrelation) / (1 - autocorrelation)) * squares) / (count - 1) / count);
  const skewness = (skewnessOf(means) * Math.sqrt(count * (count - 1))) / (count - 2);
  const t = tQuantile((1 + confidence) / 2, count - 1);
  const skewTerm = skewness / (6 * Math.sqrt(count));
  return {
    value,
    low: value - skewAdjustedT(t, skewTerm) * error,
    high: value - skewAdjustedT(-t, skewTerm) * error,
  };
}

/** Returns Johnson's (1978) t for a skewed distribution, in Hall's (1992) monotone form. */
function skewAdjustedT(t: number, skewTerm: number): number {
  return Math.abs(skewTerm) < 1e-9 ? t : (cubeRoot(1 + 6 * skewTerm * (t - skewTerm)) - 1) / (2 * skewTerm);
}

function cubeRoot(x: number): number {
  return x === 0 ? 0 : Math.sign(x) * exp(ln(Math.abs(x)) / 3);
}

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
function binsOf(values: readonly number[]): readonly number[] {
  return binMeans(values, Math.ceil(values.length / MAX_BINS));
}

/** Returns the means of consecutive groups of `size` values. An incomplete last group is dropped. */
function binMeans(values: readonly number[], size: number): readonly number[] {
  if (size <= 1) return values;
  return Array.from({ length: Math.floor(values.length / size) }, (_, bin) => {
    let sum = 0;
    for (let index = bin * size; index < (bin + 1) * size; index++) sum += values[index]!;
    return sum / size;
  });
}

/** The warm-up: the prefix of a series that is discarded because it still depends on the initial state. */
export type WarmUp =
  | { readonly kind: "found"; readonly truncationPoint: number; readonly mean: number }
  /**
   * The end of the warm-up was not found. Either the series has too few values to analyze, or the warm-up seems to take
   * up more than half of it. `atLeast` is the number of values to collect for another attempt.
   */
  | { readonly kind: "too-short"; readonly values: number; readonly atLeast: number };

/** Number of values per batch. Individual values are too noisy. */
const BATCH_SIZE = 5;
/** Minimum number of batches needed to detect a trend. */
const MIN_BATCHES = 10;

/**
 * Finds the end of a series' warm-up with MSER-5 (White, Cobb & Spratt, "A comparison of five steady-state truncation
 * heuristics for simulation", WSC 2000).
 *
 * The series is averaged in n batches of five values. The warm-up is the first d batches, where d minimizes the
 * marginal standard error of the remaining batches, Σ(x − x̄)² / (n − d)². If the warm-up would cover more than half of
 * the series, the result is `too-short`.
 */
export function findWarmUp(values: readonly number[]): WarmUp {
  const batches = Math.floor(values.length / BATCH_SIZE);
  const tooShort = {
    kind: "too-short",
    values: values.length,
    atLeast: Math.max(MIN_BATCHES * BATCH_SIZE, 2 * values.length),
  } as const;
  if (batches < MIN_BATCHES) return tooShort;
  let count = 0;
  let mean = 0;
  let squares = 0;
  let minError = Infinity;
  let truncationPoint = 0;
  let meanAfter = 0;
  for (let batch = batches - 1; batch >= 0; batch--) {
    const value = meanOf(values, batch * BATCH_SIZE);
    const delta = value - mean;
    count++;
    mean += delta / count;
    squares += delta * (value - mean);
    // Do not let the warm-up end within the last few batches of the series. So few batches would remain that their
    // standard error could be small by chance.
    if (count <= BATCH_SIZE) continue;
    const error = squares / (count * count);
    if (error > minError) continue;
    minError = error;
    truncationPoint = batch * BATCH_SIZE;
    meanAfter = mean;
  }
  return truncationPoint > values.length / 2 ? tooShort : { kind: "found", truncationPoint, mean: meanAfter };
}

function meanOf(values: readonly number[], from: number): number {
  let sum = 0;
  for (let index = from; index < from + BATCH_SIZE; index++) sum += values[index]!;
  return sum / BATCH_SIZE;
}
