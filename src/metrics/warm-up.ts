/** Finds the end of the warm-up in the configured load of a client. */
import { countLeading, rateAt, type RateCurve } from "../base/index.ts";

/**
 * The minimum length of a baseline, µs. A load change within this time after a client group starts counts as part of
 * its warm-up.
 */
export const MIN_BASELINE_US = 2_000_000;

/** The configured load of one client. Times are in µs. */
export interface ClientLoadPlan {
  /** The system that it calls, if the run has several. */
  readonly calls?: string | undefined;
  /** The request rate of the client's whole group before the run, per µs, if the scenario states it. */
  readonly priorRate?: number | undefined;
  readonly fromUs: number;
  readonly untilUs: number | undefined;
  /** Undefined if the configuration does not determine the request rate, as in a closed loop. */
  readonly rate: RateCurve | undefined;
}

/**
 * Treats a permanent `load` fault at `atUs` as part of the client's warm-up, and returns the plan with that ramp added.
 * Returns `plan` unchanged if the rate has already settled by `atUs`.
 */
export function withWarmUp(
  plan: ClientLoadPlan,
  atUs: number,
  overUs: number,
  perUs: number,
): ClientLoadPlan {
  const { fromUs, rate } = plan;
  if (rate !== undefined ? settlingTimeUs(rate, fromUs) + MIN_BASELINE_US <= atUs : atUs > fromUs)
    return plan;
  return {
    ...plan,
    rate: rate && [...rate.filter(([us]) => us < atUs), [atUs, rateAt(rate, atUs)], [atUs + overUs, perUs]],
  };
}

/** Returns the first time from `fromUs` on at which a nonzero rate has settled, µs; Infinity if there is none. */
export function settlingTimeUs(curve: RateCurve, fromUs: number): number {
  const timesUs = [fromUs, ...curve.map(([us]) => us).filter((us) => us > fromUs)];
  return timesUs.find((us) => rateAt(curve, us) > 0 && isSettledAt(curve, us)) ?? Infinity;
}

/** Returns true if a rate stays constant from `fromUs` for long enough to be a baseline. */
function isSettledAt(curve: RateCurve, fromUs: number): boolean {
  const perUs = rateAt(curve, fromUs);
  const toUs = fromUs + MIN_BASELINE_US;
  const next = countLeading(curve.length, (index) => curve[index]![0] <= fromUs);
  const end = countLeading(curve.length, (index) => curve[index]![0] < toUs);
  return rateAt(curve, toUs - 1) === perUs && curve.slice(next, end).every(([, rate]) => rate === perUs);
}
