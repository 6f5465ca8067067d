import type { ClientRequest } from "../runtime/index.ts";
import type { Call } from "./call.ts";

/**
 * The parts of the time that an answered request took, by their place in a list of µs. They follow each other, so that they add up to the
 * whole: of requests sent side by side only the one counts that the answer waited for.
 */
export const TIME_PART = {
  queue: 0,
  service: 1,
  network: 2,
  backoff: 3,
  "pool-wait": 4,
  store: 5,
  retry: 6,
} as const;

/** Sums by part, µs. */
export type TimeParts = number[];

export function createTimeParts(queueUs = 0): TimeParts {
  return [queueUs, 0, 0, 0, 0, 0, 0];
}

/** Adds the time of a call that was answered at `nowUs`. */
export function addCall(
  sum: TimeParts,
  { sinceUs, sentUs, pausedUs, pooledUs, timing }: Call,
  nowUs: number,
): void {
  sum[TIME_PART.backoff]! += pausedUs;
  sum[TIME_PART["pool-wait"]]! += pooledUs;
  sum[TIME_PART.retry]! += sentUs - sinceUs - pausedUs - pooledUs;
  addAnswer(sum, nowUs - sentUs, timing);
}

/**
 * Adds the time from a request to its answer. A server says what it spent, and the rest is the network's. A store does not: its time has
 * the ways there and back in it.
 */
export function addAnswer(sum: TimeParts, tookUs: number, timing: Call["timing"]): void {
  const { spent, queuedUs = 0, cpuUs = 0 } = timing ?? {};
  sum[TIME_PART.queue]! += queuedUs;
  sum[TIME_PART.service]! += cpuUs;
  let wayUs = tookUs - queuedUs - cpuUs;
  if (spent === undefined) {
    sum[TIME_PART.store]! += wayUs;
    return;
  }
  for (let part = 0; part < spent.length; part++) {
    sum[part]! += spent[part]!;
    wayUs -= spent[part]!;
  }
  sum[TIME_PART.network]! += wayUs;
}

/** Returns a server's time for a request, extended by the time from the request's arrival at the node until the program saw it. */
export function withReceiverTime(
  time: readonly number[],
  { queuedUs, cpuUs = 0 }: ClientRequest,
): readonly number[] {
  if (queuedUs === undefined) return time;
  const sum = time.slice();
  sum[TIME_PART.queue]! += queuedUs;
  sum[TIME_PART.service]! += cpuUs;
  return sum;
}
