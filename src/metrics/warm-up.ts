/** Finds the time at which a client's configured request rate finishes its initial ramp-up and becomes constant. */
import { countLeading, rateAt, type RateCurve } from "../base/index.ts";

/**
 * How long the load must stay constant for the system's normal behavior to be measured, in microseconds. A load change
 * within this time after the clients start counts as part of their initial ramp-up.
 */
export const MIN_BASELINE_US = 2_000_000;

/** The configured load of one client. Times are in µs. */
export interface ClientLoadPlan {
  /** The name of the system that the client calls, if the run has several systems. */
  readonly calls?: string | undefined;
  /**
   * The request rate that the client's whole group is assumed to have had before the simulation began, per µs, if the
   * scenario states it. The windows of burn-rate alerts reach back into that time.
   */
  readonly priorRate?: number | undefined;
  readonly fromUs: number;
  readonly untilUs: number | undefined;
  /**
   * The client's request rate over time. Undefined if the configuration does not determine the rate, as in a closed
   * loop.
   */
  readonly rate: RateCurve | undefined;
}

/**
 * Adds a permanent `load` fault to a client's configured load (`plan`) if the fault comes early enough to count as part
 * of the initial ramp-up. Otherwise returns `plan` unchanged.
 *
 * A fault is early if the load has been steady for less than `MIN_BASELINE_US`. There is then no normal behavior to
 * compare with.
 *
 * @param atUs - The time at which the request rate starts to change.
 * @param overUs - The duration of the change.
 * @param perUs - The new request rate.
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

/**
 * Returns the earliest time, at or after `fromUs`, at which the rate is nonzero and then stays constant for
 * `MIN_BASELINE_US`. The result is in µs, or Infinity if there is no such time.
 */
export function settlingTimeUs(curve: RateCurve, fromUs: number): number {
  const timesUs = [fromUs, ...curve.map(([us]) => us).filter((us) => us > fromUs)];
  return timesUs.find((us) => rateAt(curve, us) > 0 && isSettledAt(curve, us)) ?? Infinity;
}

/**
 * Returns true if the request rate in `curve` stays constant for `MIN_BASELINE_US` after `fromUs`. That is long enough
 * to measure the system's normal behavior at that rate.
 */
function isSettledAt(curve: RateCurve, fromUs: number): boolean {
  const perUs = rateAt(curve, fromUs);
  const toUs = fromUs + MIN_BASELINE_US;
  const next = countLeading(curve.length, (index) => curve[index]![0] <= fromUs);
  const end = countLeading(curve.length, (index) => curve[index]![0] < toUs);
  return rateAt(curve, toUs - 1) === perUs && curve.slice(next, end).every(([, rate]) => rate === perUs);
}
