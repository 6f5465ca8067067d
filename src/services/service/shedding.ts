import * as z from "zod";
import { positiveDuration, type ClientRequest } from "../../runtime/index.ts";

/**
 * Load shedding, which rejects queued requests to keep the queueing delay low. There are two algorithms:
 *
 * - `codel`: see `CodelPolicy`.
 * - `timeout`: a request may normally wait for `intervalUs`. If it arrives during an overload, it may wait only for
 *   `targetUs`. With the `adaptiveLifo` flag, the newest request is also served first during an overload.
 *
 * Overload means that the queue has been nonempty for longer than `intervalUs`. Requests waiting for the CPU count as
 * queued.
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
 * The period during which the node's CPU has always had at least one request waiting for it. The service cannot see the
 * requests that are still waiting, so it infers the period from the waits of those that have reached its handler.
 */
export interface CpuBacklog {
  sinceUs: number;
  /**
   * The estimated time at which the CPU backlog ends, in microseconds. It is updated whenever a request reaches the
   * service's handler. For example, if the request has waited 30 ms for the CPU, the backlog is assumed to last another
   * 30 ms.
   */
  untilUs: number;
}

/**
 * Updates the estimated start and end of the CPU backlog, based on how long a request waited before it reached the
 * service's handler. Time spent waiting for a paused node to resume does not count as backlog.
 */
export function trackCpuBacklog(backlog: CpuBacklog, request: ClientRequest, nowUs: number): void {
  const { queuedUs = 0, pausedUs = 0, cpuUs = 0 } = request;
  const waitUs = queuedUs - pausedUs;
  const joinedUs = nowUs - cpuUs - waitUs;
  if (waitUs === 0) backlog.sinceUs = nowUs;
  else if (joinedUs > backlog.untilUs) backlog.sinceUs = joinedUs;
  backlog.untilUs = nowUs + waitUs;
}

/**
 * CoDel (controlled delay). When the queueing delay has exceeded the target for an interval, CoDel sheds requests at
 * dequeue, at an increasing rate, until the delay falls below the target.
 *
 * Source: RFC 8289 (2018), section 5, with requests instead of packets. The RFC drops nothing while at most one
 * packet's worth of bytes remains queued. Likewise, nothing is shed here while at most one other request is waiting.
 */
interface CodelPolicy {
  readonly targetUs: number;
  readonly intervalUs: number;
}

export interface Codel {
  /**
   * The time at which the queueing delay will have been above `targetUs` for a full `intervalUs`, so that shedding may
   * start. Infinity while the delay is below `targetUs`. RFC 8289 calls this `first_above_time_`.
   */
  firstAboveUs: number;
  isShedding: boolean;
  /** The time of the next drop, in microseconds. It may be fractional. RFC 8289 calls this `drop_next_`. */
  nextDropUs: number;
  /** The drop count in the current dropping state, and its initial value (`count_`, `lastcount_`). */
  count: number;
  initialCount: number;
  /**
   * Whether the previous dequeue shed its request while shedding was already active (`isShedding`). If so, `nextDropUs`
   * is out of date. The next dequeue advances it if the queueing delay is still too high, and stops shedding otherwise.
   */
  hasJustShed: boolean;
}

export function createCodel(): Codel {
  return {
    firstAboveUs: Infinity,
    isShedding: false,
    nextDropUs: 0,
    count: 0,
    initialCount: 0,
    hasJustShed: false,
  };
}

/**
 * Returns whether to shed the request being dequeued. It has waited for `waitedUs`, and `queueLength` others are still
 * queued.
 */
export function shouldShed(
  codel: Codel,
  policy: CodelPolicy,
  waitedUs: number,
  queueLength: number,
  nowUs: number,
): boolean {
  if (!isTooLong(codel, policy, waitedUs, queueLength, nowUs)) {
    codel.isShedding = false;
    codel.hasJustShed = false;
    return false;
  }
  if (!codel.isShedding) {
    startShedding(codel, policy, nowUs);
    return true;
  }
  if (codel.hasJustShed) codel.nextDropUs += dropIntervalUs(codel, policy);
  codel.hasJustShed = nowUs >= codel.nextDropUs;
  if (codel.hasJustShed) codel.count++;
  return codel.hasJustShed;
}

/** Resets CoDel when the service could start another request but the queue is empty. */
export function onEmptyQueue(codel: Codel): void {
  codel.firstAboveUs = Infinity;
  codel.isShedding = false;
  codel.hasJustShed = false;
}

/** Whether the delay has been continuously above the target for an interval (§5.6, `dodequeue`). */
function isTooLong(
  codel: Codel,
  { targetUs, intervalUs }: CodelPolicy,
  waitedUs: number,
  queueLength: number,
  nowUs: number,
): boolean {
  if (waitedUs < targetUs || queueLength <= 1) codel.firstAboveUs = Infinity;
  else if (codel.firstAboveUs === Infinity) codel.firstAboveUs = nowUs + intervalUs;
  else return nowUs >= codel.firstAboveUs;
  return false;
}

/** Enters the dropping state. If it was left recently, resumes at nearly the previous drop rate (§5.5, `dequeue`). */
function startShedding(codel: Codel, policy: CodelPolicy, nowUs: number): void {
  const shed = codel.count - codel.initialCount;
  const isRecent = nowUs - codel.nextDropUs < 16 * policy.intervalUs;
  codel.isShedding = true;
  codel.count = shed > 1 && isRecent ? shed : 1;
  codel.initialCount = codel.count;
  codel.nextDropUs = nowUs + dropIntervalUs(codel, policy);
}

/**
 * Returns the time until the next drop, by CoDel's control law (RFC 8289, §5.6). It shrinks with each drop, so the drop
 * rate increases until the queue stops growing.
 */
function dropIntervalUs({ count }: Codel, { intervalUs }: CodelPolicy): number {
  return intervalUs / Math.sqrt(count);
}
