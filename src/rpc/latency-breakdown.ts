import type { ClientRequest, ClientResponse } from "../runtime/index.ts";
import type { CallResult } from "./call.ts";

/**
 * The index of each component in a latency breakdown. The components are sequential and add up to the total latency. Of
 * parallel calls, only the one on the critical path counts.
 */
export const LATENCY_COMPONENT = {
  queue: 0,
  service: 1,
  network: 2,
  backoff: 3,
  "pool-wait": 4,
  store: 5,
  retry: 6,
} as const;

/**
 * A request's latency, split by where the time went, such as queueing, network or backoff. The values are in
 * microseconds, and `LATENCY_COMPONENT` gives the index of each part.
 */
export type LatencyBreakdown = number[];

export function createLatencyBreakdown(queueUs = 0): LatencyBreakdown {
  return [queueUs, 0, 0, 0, 0, 0, 0];
}

/** Splits the latency of a call that completed at `nowUs` into its components, and adds them to the breakdown `sum`. */
export function addCallLatency(
  sum: LatencyBreakdown,
  { call: { sinceUs, sentUs, retries, poolWaitUs }, response }: CallResult,
  nowUs: number,
): void {
  const pausedUs = retries?.pausedUs ?? 0;
  sum[LATENCY_COMPONENT.backoff]! += pausedUs;
  sum[LATENCY_COMPONENT["pool-wait"]]! += poolWaitUs;
  sum[LATENCY_COMPONENT.retry]! += sentUs - sinceUs - pausedUs - poolWaitUs;
  addRoundTrip(sum, nowUs - sentUs, response);
}

/**
 * Adds the round-trip time of one request to `sum`. A service reports its own breakdown in the response, and the
 * remainder counts as network time. A data store reports none, so the `store` component includes the network time.
 */
function addRoundTrip(
  sum: LatencyBreakdown,
  roundTripUs: number,
  response: ClientResponse | undefined,
): void {
  const { spent, queuedUs = 0, cpuUs = 0 } = response ?? {};
  sum[LATENCY_COMPONENT.queue]! += queuedUs;
  sum[LATENCY_COMPONENT.service]! += cpuUs;
  let remainderUs = roundTripUs - queuedUs - cpuUs;
  if (spent === undefined) {
    sum[LATENCY_COMPONENT.store]! += remainderUs;
    return;
  }
  for (let part = 0; part < spent.length; part++) {
    sum[part]! += spent[part]!;
    remainderUs -= spent[part]!;
  }
  sum[LATENCY_COMPONENT.network]! += remainderUs;
}

/**
 * Returns a server's latency breakdown plus the time that the request spent on the node before the program handled it:
 * queueing time and CPU time.
 */
export function withReceiverTime(
  time: readonly number[],
  { queuedUs, cpuUs = 0 }: ClientRequest,
): readonly number[] {
  if (queuedUs === undefined) return time;
  const sum = time.slice();
  sum[LATENCY_COMPONENT.queue]! += queuedUs;
  sum[LATENCY_COMPONENT.service]! += cpuUs;
  return sum;
}
