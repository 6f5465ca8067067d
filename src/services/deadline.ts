import type { ClientRequest } from "../runtime/index.ts";

/**
 * Returns the propagated deadline of a request on the monotonic clock, µs; Infinity if it has none. The remaining time counts from
 * when the request reached the node.
 *
 * @param readUs - When the program received the request, which is later if the node was paused or its CPU was busy.
 */
export function deadlineOf(request: ClientRequest, readUs: number): number {
  const { deadlineUs, queuedUs = 0, cpuUs = 0 } = request;
  return deadlineUs === undefined ? Infinity : readUs - queuedUs - cpuUs + deadlineUs;
}
