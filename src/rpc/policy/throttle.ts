import { addCounts, advanceWindow, type RollingCounts, type RollingWindow } from "./rolling-counts.ts";

/**
 * Client-side adaptive throttling. When a server rejects a caller's requests, the caller probabilistically rejects some
 * of them locally.
 *
 * Source: Google, Site Reliability Engineering (2016), chapter 21, "Client-Side Throttling".
 */
export interface ThrottlePolicy extends RollingWindow {
  /** K: the ratio of requests to accepted requests above which local rejections start. */
  readonly multiplier: number;
}

/**
 * Returns whether a request may be sent, given `random` in [0, 1). A local rejection counts as a request that was not
 * accepted.
 */
export function throttleAllows(
  counts: RollingCounts,
  policy: ThrottlePolicy,
  random: number,
  nowUs: number,
): boolean {
  advanceWindow(counts, policy, nowUs);
  const { sumAll: requests, sumMarked: accepts } = counts;
  const rejectProbability = (requests - policy.multiplier * accepts) / (requests + 1);
  if (random < rejectProbability) addCounts(counts, 1, 0);
  return random >= rejectProbability;
}

/** Counts a sent request once its result is known. Counting it earlier would treat every request in flight as rejected. */
export function recordThrottleResult(
  counts: RollingCounts,
  policy: ThrottlePolicy,
  isAccepted: boolean,
  nowUs: number,
): void {
  advanceWindow(counts, policy, nowUs);
  addCounts(counts, 1, isAccepted ? 1 : 0);
}
