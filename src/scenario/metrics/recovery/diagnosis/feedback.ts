/**
 * Finds the feedback loop that keeps a bottleneck saturated. An effect counts as the loop only if the load would fit
 * the capacity without it. Retries on top of a load that is too high anyway are not the cause.
 */
import { loadOf } from "../load-plan.ts";
import { ownUtilization, type Evidence, type Limit } from "./bottleneck.ts";
import { MARGIN, type Demand, type RepeatKind } from "./demand.ts";
import { ratio, reachable, type Component, type LoadWindow } from "./load-window.ts";

/**
 * What sustains the saturation. `abandoned-work` is an overload in which most responses arrive after their caller has
 * timed out. `none` is a plain overload, a backlog that drains, a deadlock or an unavailable dependency.
 */
export type FeedbackLoop = RepeatKind | "cache-misses" | "ejections" | "abandoned-work" | "none" | "unknown";

/** A feedback loop, with a sentence that states the evidence for it if the load figures do not. */
export interface Feedback {
  readonly loop: FeedbackLoop;
  /** The cache that closes the loop, or that may do so. */
  readonly through?: Component;
  /**
   * For `cache-misses`, the miss ratios before the fault and now. From `findRetryLoop`, the fraction of retries and the
   * utilization before the fault. Otherwise, the fraction of late responses, if most are.
   */
  readonly fractions?: readonly number[];
}

/** @param before - The time before the fault, if the bottleneck was not congested then. */
export function findFeedback(
  limit: Limit,
  demand: Demand,
  { window, active }: Evidence,
  before: LoadWindow | undefined,
): Feedback {
  const bottleneck = limit.path.at(-1)!;
  const {
    offered,
    firstAttempts,
    maxFirstAttempts,
    margin,
    throughput,
    capacity = throughput,
    repeaters,
  } = demand;
  const upstream = Array.from(reachable([bottleneck], ({ callers }) => callers)).slice(1);
  const fits = (load: number): boolean => load * (1 + margin) < throughput;
  // Retries that fit the capacity slow down the draining of a backlog, but do not sustain it.
  if (offered * (1 + margin) < capacity) return { loop: "none" };
  if (offered < capacity && repeaters.length > 0) return { loop: "unknown" };
  const [cache, ...others] = bottleneck.callers;
  if (cache?.kind === "cache" && others.length === 0 && before !== undefined) {
    const [was, is] = [missRatio(cache, before), missRatio(cache, window)];
    if (
      is > 2 * was &&
      fits((maxFirstAttempts * was) / is) &&
      (!fits(firstAttempts) || fits((offered * was) / is))
    )
      return { loop: "cache-misses", through: cache, fractions: [was, is] };
  }
  if (repeaters.length > 0 && fits(maxFirstAttempts)) return { loop: repeaters[0]!.loop };
  if (firstAttempts * (1 - margin) <= capacity && repeaters.length > 0) return { loop: "unknown" };
  // A cache whose fetches time out stays empty. Without a healthy time to compare, its miss ratio could be the cause.
  const starved = upstream.find(({ kind, nodes }) => kind === "cache" && lateFraction(nodes, window) >= 0.5);
  if (starved !== undefined) return { loop: "unknown", through: starved };
  // If the same load was served before the fault and the fault is over, something has reduced the capacity.
  const wasServed = before !== undefined && before.rate(limit.nodes, "served") > (1 + 2 * MARGIN) * capacity;
  if (wasServed && active.length === 0) return { loop: "unknown" };
  // The client groups count together, so that a small one with a short timeout does not speak for all of them.
  const clients = upstream.flatMap(({ kind, nodes }) => (kind === "clients" ? nodes : []));
  const lateOfAll = Math.max(
    ...[clients, ...upstream.flatMap(({ kind, nodes }) => (kind === "clients" ? [] : [nodes]))].map((nodes) =>
      lateFraction(nodes, window),
    ),
  );
  // Callers count the responses of all replicas together, but only those of the saturated replicas are late.
  const share = ratio(window.rate(limit.nodes, "served"), window.rate(bottleneck.nodes, "served"));
  const late = share === 0 ? lateOfAll : Math.min(1, lateOfAll / share);
  if (late < 0.5) return { loop: "none" };
  // If no caller repeats a late request, late responses are only a symptom of the overload.
  return { loop: repeaters.length === 0 ? "none" : "abandoned-work", fractions: [late] };
}

/**
 * Finds a retry loop if the load on the bottleneck cannot be measured. The time before the fault then shows what that
 * load would be without retries, provided that the clients' request rate and the caches' miss ratios have not risen.
 */
export function findRetryLoop(
  limit: Limit,
  { window, active }: Evidence,
  before: LoadWindow | undefined,
): Feedback {
  const retried = ratio(window.rate(limit.nodes, "offered-retries"), window.rate(limit.nodes, "offered"));
  const unknown: Feedback = { loop: "unknown", fractions: retried < MIN_RETRIED ? [] : [retried] };
  if (before === undefined || active.length > 0 || !["work", "cores"].includes(limit.kind)) return unknown;
  const involved = Array.from(reachable(limit.path.slice(-1), ({ callers }) => callers));
  const growth = involved.map((one) =>
    one.kind === "cache"
      ? missRatio(one, window) / Math.max(MARGIN, missRatio(one, before))
      : one.kind !== "clients"
        ? 1
        : loadOf(one.nodes[0]!)?.thinkTime === undefined
          ? window.rate(one.nodes, "started") /
            Math.max(window.perSecond(1), before.rate(one.nodes, "started"))
          : Infinity,
  );
  const utilization = growth.reduce(
    (product, one) => product * Math.max(1, one),
    ownUtilization(limit.nodes, before),
  );
  const callers = involved[0]!.callers.map(({ kind }) => kind);
  if (
    utilization >= 1 - MARGIN ||
    retried < MIN_RETRIED ||
    !callers.every((kind) => kind === "service" || kind === "cache")
  )
    return unknown;
  return { loop: "service-retries", fractions: [retried, ownUtilization(limit.nodes, before)] };
}

/** The fraction of a bottleneck's arrivals that must be retries for `findRetryLoop` to blame them. */
const MIN_RETRIED = 0.25;

function lateFraction(nodes: Component["nodes"], window: LoadWindow): number {
  return ratio(window.rate(nodes, "late"), window.rate(nodes, "late", "timely"));
}

function missRatio({ nodes }: Component, window: LoadWindow): number {
  return ratio(window.rate(nodes, "misses"), window.rate(nodes, "misses", "hits", "stale"));
}

/**
 * Returns the load balancer that keeps ejecting the replicas of a congested service although none of them has a fault,
 * if the replicas could together serve the load. Ejected replicas are idle, so the service need not be saturated.
 */
export function findEjections(service: Component, { window, active }: Evidence): Component | undefined {
  const { nodes } = service;
  if (service.kind !== "service" || active.some(({ kind }) => kind !== "load" && kind !== "reconfigure"))
    return undefined;
  const demandUs = ratio(
    window.rate(nodes, "busy-slot-time") *
      (window.rate(nodes, "offered") - window.rate(nodes, "offered-retries")),
    window.rate(nodes, "served", "failed"),
  );
  if (demandUs >= window.rate(nodes, "available-slot-time")) return undefined;
  return service.callers.find(
    (caller) =>
      window.rate(caller.nodes, "ejections") > 0 &&
      window.mean(caller.nodes, "healthy") / caller.nodes.length < (1 - 2 * MARGIN) * nodes.length,
  );
}
