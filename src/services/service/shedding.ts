import * as z from "zod";
import { positiveDuration, type ClientRequest } from "../../runtime/index.ts";
import type { CodelPolicy } from "./codel.ts";

/**
 * Load shedding, which rejects queued requests to keep the queueing delay low. A standing queue is one that has not
 * been empty for `intervalUs`. Requests waiting for the CPU count as queued.
 *
 * - `codel`: see `CodelPolicy`.
 * - `timeout`: a request may wait for `intervalUs`, or only for `targetUs` if it arrives at a standing queue.
 * - `adaptiveLifo`: a standing queue serves the newest request first.
 *
 * Source for `timeout`: Maurer 2015, "Fail at scale", ACM Queue 13(8), "Controlled delay" and "Adaptive LIFO".
 */
export interface Shedding extends CodelPolicy {
  readonly algorithm: "codel" | "timeout";
  readonly adaptiveLifo: boolean;
}

const algorithmName = z.enum(["codel", "timeout"]);

const fields = z.strictObject({
  algorithm: algorithmName.describe(
    "Shedding algorithm. `codel` follows RFC 8289, based on the queueing delay of each dequeued request. With `timeout`, a request may wait for `interval`, or only for `target` if it arrives when the queue has not been empty for an interval.",
  ),
  target: positiveDuration.prefault("5ms").describe("Target queueing delay."),
  interval: positiveDuration
    .prefault("100ms")
    .describe("Time for which the queueing delay may exceed `target`."),
  adaptiveLifo: z
    .boolean()
    .default(false)
    .describe(
      "Whether to serve the newest request first while the queue has not been empty for an interval. Requires `algorithm: timeout`. It has no effect after a `reconfigure` fault sets a `queueDiscipline` other than `fifo`.",
    ),
});

/** An algorithm name, or the full set of options. */
export const shedding = z
  .union([algorithmName.transform((algorithm) => fields.parse({ algorithm })), fields])
  .transform(({ algorithm, target, interval, adaptiveLifo }, context): Shedding => {
    const reportIssue = (key: string, message: string): void =>
      context.addIssue({ code: "custom", message, path: [key] });
    if (target > interval) reportIssue("target", "`target` must not exceed `interval`");
    if (adaptiveLifo && algorithm === "codel")
      reportIssue(
        "adaptiveLifo",
        "`adaptiveLifo` requires `algorithm: timeout`: the newest requests have barely waited, so CoDel would shed none",
      );
    return { algorithm, targetUs: target, intervalUs: interval, adaptiveLifo };
  });

/**
 * The period during which requests have waited continuously for the node's CPU, inferred from the requests that the
 * service has read.
 */
export interface CpuBacklog {
  sinceUs: number;
  /**
   * The estimated end of the backlog: the time at which the latest request was read, plus the time that it had waited
   * for the CPU.
   */
  untilUs: number;
}

/**
 * Updates the backlog with a request that the service has just read. Waiting for a pause to end does not count as
 * backlog.
 */
export function trackCpuBacklog(backlog: CpuBacklog, request: ClientRequest, nowUs: number): void {
  const { queuedUs = 0, pausedUs = 0, cpuUs = 0 } = request;
  const waitUs = queuedUs - pausedUs;
  const joinedUs = nowUs - cpuUs - waitUs;
  if (waitUs === 0) backlog.sinceUs = nowUs;
  else if (joinedUs > backlog.untilUs) backlog.sinceUs = joinedUs;
  backlog.untilUs = nowUs + waitUs;
}
