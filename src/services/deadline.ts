import type { ClientRequest } from "../runtime/index.ts";

/**
 * Returns a request's propagated deadline in microseconds on the monotonic clock, or Infinity if it has none. The
 * request carries its remaining time budget, which is counted from its arrival at the node.
 *
 * @param readUs - The time at which the program received the request. This is later than the arrival if the node was
 *   paused or its CPU was busy.
 */
export function deadlineOf(request: ClientRequest, readUs: number): number {
  const { deadlineUs, queuedUs = 0, cpuUs = 0 } = request;
  return deadlineUs === undefined ? Infinity : readUs - queuedUs - cpuUs + deadlineUs;
}
