import type { ClientRequest } from "../runtime/index.ts";

/**
 * Returns a request's propagated deadline in microseconds on the monotonic clock, or Infinity if it has none. The
 * remaining time counts from the request's arrival at the node.
 *
 * @param readUs - The time at which the program received the request, which is later if the node was paused or its CPU
 *   was busy.
 */
export function deadlineOf(request: ClientRequest, readUs: number): number {
  const { deadlineUs, queuedUs = 0, cpuUs = 0 } = request;
  return deadlineUs === undefined ? Infinity : readUs - queuedUs - cpuUs + deadlineUs;
}
