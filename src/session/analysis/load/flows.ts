import { clamp, sum } from "../../../base/index.ts";
import type { RunInfo } from "../../api.ts";
import type { RunData } from "../run-data.ts";
import { countRequests } from "../trace/traffic.ts";
import type { RetryChain } from "./call-graph.ts";
import { exchangeOf, type Exchange } from "./exchange.ts";
import { loadOf, RATE_WINDOW_US, type RateWindow, type RunLoad } from "./run-load.ts";

/** The attempts per second on one edge of the call graph. */
interface CallRate {
  readonly sent: number;
  /** The part of `sent` that is known to be retries. */
  readonly retries: number;
}

/**
 * Returns the recent rate of calls from one group to another at the sample with index `row`, or undefined if the run
 * did not record it. Samples count calls per node and not per edge, so they decide the rate only if the edge is the
 * only one at either end. Otherwise, the requests are counted in the trace.
 */
export function callRate(
  info: RunInfo,
  data: RunData,
  from: string,
  to: string,
  row: number,
  window: RateWindow = RATE_WINDOW_US,
): CallRate | undefined {
  const load = loadOf(info, data);
  const [caller, callee] = [load.group(from), load.group(to)];
  if (caller === undefined || callee === undefined) return undefined;
  if (callee.kind === "registry") return { sent: load.rate(from, "lookups", row, window) ?? 0, retries: 0 };
  if (caller.kind === "subscribers")
    return { sent: load.rate(from, "subscriber-requests", row, window) ?? 0, retries: 0 };
  const isOnlyCallee = info.calls.every(
    (call) => call.from !== from || call.to === to || load.group(call.to)?.kind === "registry",
  );
  if (caller.kind === "clients" && isOnlyCallee) {
    const { sent, repeated } = load.clients(from, row, window);
    return { sent, retries: repeated };
  }
  const [offered, retries = 0] = [
    load.rate(to, "offered", row, window),
    load.rate(to, "offered-retries", row, window),
  ];
  // The counter omits the messages of other protocols, such as those from a stream to its brokers.
  const isMetered = callee.kind !== "store" || (load.series(to).at("offered", row) ?? 0) > 0;
  if (offered !== undefined && isMetered && info.calls.every((call) => call.to !== to || call.from === from))
    return { sent: offered, retries };
  const sent = load.rate(from, "sent", row, window);
  if (sent !== undefined && isOnlyCallee) return { sent, retries: 0 };
  if (info.isCounted) return undefined;
  const [fromUs, toUs] = load.rowsOf(row, window).map((at) => load.timeAt(at)) as [number, number];
  const count = countRequests(info, data, [caller.nodes, callee.nodes], [fromUs, toUs]);
  return { sent: toUs > fromUs ? (count * 1e6) / (toUs - fromUs) : 0, retries: 0 };
}

/**
 * Returns the requests per second that one node receives between two samples, and those that it rejects or fails.
 * Returns undefined if the node does not count them.
 */
export function nodeRates(
  load: RunLoad,
  node: number,
  [from, row]: readonly [number, number],
): Record<"offered" | "errors", number> | undefined {
  if (row <= from || load.levels("offered", [node], row).length === 0) return undefined;
  const rate = (measure: string): number =>
    ((sum(load.levels(measure, [node], row)) - sum(load.levels(measure, [node], from))) * 1e6) /
    (load.timeAt(row) - load.timeAt(from));
  return { offered: rate("offered"), errors: sum(["failed", "rejected", "throttled", "shed"].map(rate)) };
}

/** Fractions of a service's capacity. The remainder is idle. */
interface Utilization {
  readonly working: number;
  /** Occupied by requests that wait for a call, a pool, a lock or the end of a pause. */
  readonly blocked: number;
}

/** Returns a service's mean utilization over `window`, at the sample with index `row`. */
export function utilizationOf(
  load: RunLoad,
  service: string,
  row: number,
  window: RateWindow = RATE_WINDOW_US,
): Utilization {
  const rate = (measure: string): number => load.rate(service, measure, row, window) ?? 0;
  const [slots, cores] = [rate("available-slot-time"), rate("available-core-time")];
  if (slots === 0 || cores === 0) return { working: 0, blocked: 0 };
  const working = Math.min(1, rate("busy-core-time") / cores);
  const blocked = (rate("busy-slot-time") - rate("busy-core-time")) / slots;
  return { working, blocked: clamp(blocked, 0, 1 - working) };
}

/** The flows through a {@link RetryChain}, per second, and the state of its queue. */
export interface RetryLoop extends Exchange {
  /** Attempts that time out. */
  readonly timeouts: number;
  readonly queued: number;
  /** The change of `queued` per second. */
  readonly growth: number;
  /** The fraction of the queued requests whose attempt has timed out. It is a lower bound unless the queue is FIFO. */
  readonly timedOut: number;
  /** The fraction of the server's capacity that requests occupy. */
  readonly utilization: number;
}

/** A retry storm builds up within a second or two, which the usual window would blur. */
const LOOP_WINDOW_US = 1_000_000;

export function retryLoopAt(
  info: RunInfo,
  load: RunLoad,
  { clients, server }: RetryChain,
  row: number,
  window: RateWindow = LOOP_WINDOW_US,
): RetryLoop {
  const exchange = exchangeOf(load, clients, row, window);
  const rowBefore = (spanUs: number): number => load.rowAt(load.timeAt(row) - spanUs);
  const queuedAt = (at: number): number => (at < 0 ? 0 : sum(load.levels("queued", server.nodes, at)));
  const queued = queuedAt(row);
  const timeouts = load.rate(clients.name, "timeouts", row, window) ?? 0;
  // Only the requests that were sent within the last timeout can still have a client waiting for them.
  const from = rowBefore(load.policyAt(clients.nodes[0]!, load.timeAt(row))?.timeoutUs ?? Infinity);
  const recent =
    load.series(clients.name).between("attempts", from, row) -
    (exchange.rejected * (load.timeAt(row) - load.timeAt(from))) / 1e6;
  const { working, blocked } = utilizationOf(load, server.name, row, window);
  // A store has no slots. Each response has cost it the CPU time of one event.
  const responses =
    (load.rate(clients.name, "timely", row, window) ?? 0) + load.clients(clients.name, row, window).late;
  const cpu = (responses * (info.nodes[server.nodes[0]!]!.cpuPerEventUs ?? 0)) / 1e6;
  return {
    ...exchange,
    timeouts,
    queued,
    growth: queued - queuedAt(rowBefore(LOOP_WINDOW_US)),
    timedOut: queued === 0 || (timeouts === 0 && exchange.sent > 0) ? 0 : clamp(1 - recent / queued, 0, 1),
    utilization: Math.min(1, server.kind === "service" ? working + blocked : cpu),
  };
}
