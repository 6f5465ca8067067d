import { addTo, turnTo, type TimeSlots, type Window } from "./time-slots.ts";

/**
 * Client-side throttling: a caller whose requests a server turns away sends fewer of them, each with a probability.
 *
 * Source: Google, Site Reliability Engineering (2016), chapter 21, "Client-Side Throttling".
 */
export interface ThrottlePolicy extends Window {
  /** K: requests for each accepted one before any is refused here. */
  readonly multiplier: number;
}

/** True when a request may be sent; 0 ≤ random < 1. A local rejection counts as a request that was not accepted. */
export function passThrottle(
  counts: TimeSlots,
  policy: ThrottlePolicy,
  random: number,
  nowUs: number,
): boolean {
  turnTo(counts, policy, nowUs);
  const { sumAll: requests, sumMarked: accepts } = counts;
  const refused = (requests - policy.multiplier * accepts) / (requests + 1);
  if (random < refused) addTo(counts, 1, 0);
  return random >= refused;
}

/** Counts a sent request once its result is known. Counting it earlier would treat every request in flight as rejected. */
export function tellThrottle(
  counts: TimeSlots,
  policy: ThrottlePolicy,
  isAccepted: boolean,
  nowUs: number,
): void {
  turnTo(counts, policy, nowUs);
  addTo(counts, 1, isAccepted ? 1 : 0);
}
