import { retryWaitUs, type CallPolicy } from "../../calls/index.ts";

type Retry = NonNullable<CallPolicy["retry"]>;

/** Longer schedules are treated as unbounded. */
const MAX_ATTEMPTS = 1_000;

/**
 * Returns an upper bound on the duration of a call without its deadline, in µs; Infinity if none is known.
 *
 * @param retry - Undefined if the policy never retries.
 * @param isThrottled - A server may ask the caller to wait longer than its own backoff.
 */
export function longestCallUs(
  { timeoutUs, grows, hedge, room }: CallPolicy,
  retry: Retry | undefined,
  isThrottled: boolean,
): number {
  if ((room?.queue ?? 0) > 0) return Infinity;
  const hedgingUs = hedge === undefined ? 0 : (hedge.attempts - 1) * hedge.afterUs;
  const roundUs = (index: number): number =>
    Math.ceil(timeoutUs * grows[Math.min(index, grows.length - 1)]!) + hedgingUs;
  if (retry === undefined) return roundUs(0);
  const { upToUs, overUs } = retry.retryAfter;
  return longestBackoffsUs(retry).reduce((totalUs, ownUs, index) => {
    const askedUs = isThrottled ? Math.min(upToUs, ownUs + overUs) : 0;
    return totalUs + Math.ceil(Math.max(1, ownUs, askedUs)) + roundUs(index + 1);
  }, roundUs(0));
}

/** Returns a lower bound on the time from the start of a call to its first retry, in µs. */
export function earliestRetryUs({ timeoutUs, grows }: CallPolicy, retry: Retry): number {
  const failureUs = retry.on.join() === "timeout" && timeoutUs < Infinity ? timeoutUs * grows[0]! : 0;
  const backoffs = [false, true].map((wasThrottled) => retryWaitUs(retry, 1, wasThrottled, 0, 0, 0));
  return Math.floor(failureUs + Math.min(...backoffs));
}

/** True if `upTo` may shorten a backoff. */
export function reachesMaxBackoff(retry: Retry): boolean {
  const uncapped = longestBackoffsUs({ ...retry, upToUs: Infinity });
  return longestBackoffsUs(retry).some((us, index) => us === Infinity || us !== uncapped[index]);
}

/** Returns an upper bound on the backoff before each retry, in µs. */
function longestBackoffsUs(retry: Retry): number[] {
  if (retry.attempts > MAX_ATTEMPTS || retry.jitter === "exponential") return [Infinity];
  const backoffs: number[] = [];
  for (let number = 1; number < retry.attempts; number++) {
    const beforeUs = backoffs.at(-1) ?? 0;
    const waits = [false, true].map((wasThrottled) =>
      retryWaitUs(retry, number, wasThrottled, beforeUs, 1, 1),
    );
    backoffs.push(Math.max(...waits));
  }
  return backoffs;
}
