import type { ClientRequest } from "../runtime/index.ts";
import type { Call } from "./call.ts";

/**
 * The index of each component in a latency breakdown. The components are sequential and add up to the total latency. Of
 * parallel calls, only the one on the critical path counts.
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

/** The latency by component, in microseconds. */
export type TimeParts = number[];

export function createTimeParts(queueUs = 0): TimeParts {
  return [queueUs, 0, 0, 0, 0, 0, 0];
}

/** Adds the latency of a call that completed at `nowUs`. */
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
 * Adds the round-trip time of one request. A service reports its own breakdown, and the remainder is network time. A
 * store does not, so its time includes the network.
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

/**
 * Returns a server's latency breakdown plus the time between the request's arrival at the node and its delivery to the
 * program.
 */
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
