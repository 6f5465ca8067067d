import type { Invariant } from "../../runtime/index.ts";
import type { ServiceState } from "./state.ts";

/**
 * Little's law, L = λW, exactly and at any moment: the area under the number of requests inside is the sum of the times that each
 * has spent there, those who are still inside counted up to now. The area comes from counting, the times from the requests' own
 * arrivals, so a request that is forgotten, counted twice or given another's arrival breaks it.
 */
export const littlesLaw: Invariant<ServiceState> = {
  name: "littles-law",
  says: "The mean number of requests inside is their rate of arrival times the mean time that they spend there.",
  source: "Little 1961, A proof for the queuing formula L = λW",
  isSelfCheck: true,
  ghost: () => null,
  check(_ghost, { occupancy, sojourn, pausedUs, arrived, arrivalsInsideUs }) {
    const { areaUs, present, sinceUs } = occupancy;
    // The sum of the arrival times is kept modulo 2^32, so the two sides are compared in 32-bit arithmetic.
    const errorUs =
      (((sojourn.sum - pausedUs - areaUs) | 0) + Math.imul(present, sinceUs) - arrivalsInsideUs) | 0;
    // Beyond 2^53 µs, each addition to the area and to the sum of the times is rounded.
    const roundingUs = Number.isSafeInteger(areaUs + pausedUs)
      ? 0
      : 2 * arrived * (areaUs + pausedUs) * Number.EPSILON;
    if (Math.abs(errorUs) <= roundingUs && present >= 0) return undefined;
    return `requests spent ${(areaUs + errorUs) / 1e6} s inside, but the number inside adds up to ${areaUs / 1e6} s`;
  },
};
