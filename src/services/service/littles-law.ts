import type { Invariant } from "../../runtime/index.ts";
import type { ServiceState } from "./state.ts";

/**
 * Checks Little's law, L = λW, exactly and at all times. The integral of the number of requests in the system must
 * equal the total time that requests have spent there, including those still in it.
 *
 * The integral comes from a counter and the times from each request's arrival, so the check fails if a request is
 * leaked, counted twice or given the wrong arrival time.
 */
export const littlesLaw: Invariant<ServiceState> = {
  name: "littles-law",
  description:
    "The mean number of requests in the system equals the arrival rate times the mean time in the system.",
  source: "Little 1961, A proof for the queuing formula L = λW",
  isSelfCheck: true,
  ghost: () => null,
  check(_ghost, { occupancy, sojourn, pausedUs, arrived, arrivalsInsideUs }) {
    const { areaUs, present, sinceUs } = occupancy;
    // The sum of arrival times is stored modulo 2^32, so the two sides are compared in 32-bit arithmetic.
    const errorUs =
      (((sojourn.sum - pausedUs - areaUs) | 0) + Math.imul(present, sinceUs) - arrivalsInsideUs) | 0;
    // Above 2^53 µs, every addition to either side is rounded.
    const roundingUs = Number.isSafeInteger(areaUs + pausedUs)
      ? 0
      : 2 * arrived * (areaUs + pausedUs) * Number.EPSILON;
    if (Math.abs(errorUs) <= roundingUs && present >= 0) return undefined;
    return `requests spent ${(areaUs + errorUs) / 1e6} s in the system, but the in-flight count integrates to ${areaUs / 1e6} s`;
  },
};
