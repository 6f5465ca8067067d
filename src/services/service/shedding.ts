import * as z from "zod";
import { positiveDuration, type ClientRequest } from "../../runtime/index.ts";
import type { CodelPolicy } from "./codel.ts";

/**
 * Requests that a service turns away so that the others do not wait long.
 *
 * `codel`: see there. `timeout`: a request may wait for `intervalUs`, but only for `targetUs` if the queue is standing on its arrival: it has not been
 * empty for an interval. With `newestFirst`, the newest request then gets the next slot. Requests that wait for the CPU count as queued.
 *
 * Source of the latter: Maurer 2015, "Fail at scale", ACM Queue 13(8), "Controlled delay" and "Adaptive LIFO".
 */
export interface Shedding extends CodelPolicy {
  readonly algorithm: "codel" | "timeout";
  readonly adaptiveLifo: boolean;
}

const rule = z.enum(["codel", "timeout"]);

const fields = z.strictObject({
  algorithm: rule.describe(
    "codel: RFC 8289, based on the queueing delay of each dequeued request. timeout: a request may wait for `interval`, but only for `target` if it arrives when the queue has not been empty for an interval",
  ),
  target: positiveDuration.prefault("5ms").describe("a wait that is short enough"),
  interval: positiveDuration.prefault("100ms").describe("time for which waits may be longer"),
  adaptiveLifo: z
    .boolean()
    .default(false)
    .describe(
      "by timeout: while the queue has not been empty for an interval, the newest request is next. It has no effect after a `change` to a `queue` other than fifo",
    ),
});

/** `codel`, `timeout`, or all knobs. */
export const shedding = z
  .union([rule.transform((algorithm) => fields.parse({ algorithm })), fields])
  .transform(({ algorithm, target, interval, adaptiveLifo }, context): Shedding => {
    const refuse = (key: string, message: string): void =>
      context.addIssue({ code: "custom", message, path: [key] });
    if (target > interval) refuse("target", "`target` must not exceed `interval`");
    if (adaptiveLifo && algorithm === "codel")
      refuse(
        "adaptiveLifo",
        "the newest have hardly waited, so CoDel would shed nobody: use `algorithm: timeout`",
      );
    return { algorithm, targetUs: target, intervalUs: interval, adaptiveLifo };
  });

/** The time span in which requests wait for the node's CPU without a break. A service sees only the requests that it has read. */
export interface CpuBacklog {
  sinceUs: number;
  /** An estimate: the backlog is assumed to last for as long again as the latest request waited. */
  untilUs: number;
}

/** Updates the backlog with a request that the service reads now. A wait for a pause to end is not a backlog. */
export function trackCpuBacklog(backlog: CpuBacklog, request: ClientRequest, nowUs: number): void {
  const { queuedUs = 0, pausedUs = 0, cpuUs = 0 } = request;
  const waitUs = queuedUs - pausedUs;
  const joinedUs = nowUs - cpuUs - waitUs;
  if (waitUs === 0) backlog.sinceUs = nowUs;
  else if (joinedUs > backlog.untilUs) backlog.sinceUs = joinedUs;
  backlog.untilUs = nowUs + waitUs;
}
