import { seriesMean } from "./batch-means.ts";
import { effectiveSamples } from "./effective-samples.ts";
import type { Estimate } from "./estimate.ts";
import { findWarmUp } from "./warm-up.ts";

/**
 * The mean of a series after its first `warmUp` values. If the series is too short, the length that it would need
 * instead.
 */
export type SteadyMean =
  | (Estimate & { readonly kind: "found"; readonly values: number; readonly warmUp: number })
  | { readonly kind: "too-short"; readonly values: number; readonly atLeast: number };

/** A shorter series can miss the queueing of a multi-server system entirely, and then looks uncorrelated. */
const MIN_VALUES = 10_000;
const MIN_EFFECTIVE_SAMPLES = 400;
/** Margin on the suggested length: a short series underestimates its own autocorrelation. */
const LENGTH_MARGIN = 2;

/**
 * Estimates the steady-state mean of an autocorrelated series that starts with a transient.
 *
 * `pilot` is an independent series of the same process and about the same length. It determines the warm-up and whether
 * the series is long enough.
 *
 * Deciding those from `values` itself would cause selection bias toward series that happen to have no long busy period.
 * The confidence intervals of such series are both too low and too narrow: for M/M/1 at ρ = 0.8 with 16,000 requests,
 * only about half of them cover the true mean.
 */
export function steadyMean(
  values: readonly number[],
  pilot: readonly number[],
  confidence: number,
): SteadyMean {
  const tooShort = (atLeast: number): SteadyMean => ({
    kind: "too-short",
    values: values.length,
    // The pilot can be shorter than the series, so the length that it suggests may not exceed the current length. In
    // that case, suggest a multiple of the current length.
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
