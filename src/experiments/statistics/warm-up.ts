/** The warm-up: the prefix of a series that is discarded because it still depends on the initial state. */
export type WarmUp =
  | { readonly kind: "found"; readonly truncationPoint: number; readonly mean: number }
  /**
   * The best truncation point is in the second half of the series, or the series is too short to look for one. The
   * series may not have converged. `atLeast` is a suggested length.
   */
  | { readonly kind: "too-short"; readonly values: number; readonly atLeast: number };

/** Number of values per batch. Individual values are too noisy. */
const BATCH_SIZE = 5;
/** Minimum number of batches needed to detect a trend. */
const MIN_BATCHES = 10;

/**
 * Finds the warm-up with MSER-5 (White, Cobb & Spratt, "A comparison of five steady-state truncation heuristics for
 * simulation", WSC 2000). Over batch means of five values, it picks the truncation point d that minimizes the marginal
 * standard error Σ(x − x̄)² / (n − d)². If that point is in the second half, the series is too short.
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
    // Skip the last few batches, whose error can be small by chance.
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
