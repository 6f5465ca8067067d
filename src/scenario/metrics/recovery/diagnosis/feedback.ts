/**
 * Finds the feedback loop that keeps a bottleneck saturated. An effect counts as the loop only if the load would fit
 * the capacity without it. Retries on top of a load that is too high anyway are not the cause.
 */
import { sum } from "../../../../base/index.ts";
import { loadOf } from "../load-plan.ts";
import { ownUtilization, type Evidence, type Limit } from "./bottleneck.ts";
import {
  hasDifferentEndpoints,
  MARGIN,
  repeatersOnRoutes,
  type Demand,
  type Repeater,
  type RepeatKind,
} from "./demand.ts";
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
  /** For `cache-misses`, the miss ratios before the fault and now. */
  readonly missRatios?: readonly number[];
  /** Set if most responses arrive after their caller has timed out. */
  readonly isMostlyLate?: true;
  /** The callers that repeat requests, if the load on the bottleneck cannot be measured. */
  readonly repeaters?: readonly Repeater[];
  /** The utilization of the bottleneck before the fault, if that is the evidence for the loop. */
  readonly healthyUtilization?: number;
}

/** @param before - The time before the fault, if the bottleneck was not congested then. */
export function findFeedback(
  limit: Limit,
  demand: Demand,
  evidence: Evidence,
  before: LoadWindow | undefined,
): Feedback {
  const { window, active } = evidence;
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
    const growth = growthThrough(cache, before, window);
    if (is > 2 * was && fits(maxFirstAttempts / growth) && (!fits(firstAttempts) || fits(offered / growth)))
      return { loop: "cache-misses", through: cache, missRatios: [was, is] };
  }
  if (repeaters.length > 0 && fits(maxFirstAttempts)) return { loop: repeaters[0]!.loop };
  // Work that is wasted or unfinished makes the throughput an underestimate of the capacity.
  if (repeaters.length > 0 && demand.capacity === undefined && ["work", "cores"].includes(limit.kind))
    return findRetryLoop(limit, evidence, before);
  if (firstAttempts * (1 - margin) <= capacity && repeaters.length > 0) return { loop: "unknown" };
  // A cache whose fetches time out stays empty. Without a healthy time to compare, its miss ratio could be the cause.
  const starved = upstream.find(
    ({ kind, nodes }) =>
      kind === "cache" &&
      window.rate(nodes, "misses") > window.rate(nodes, "writes") &&
      lateFraction(nodes, window) >= 0.5,
  );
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
  return { loop: repeaters.length === 0 ? "none" : "abandoned-work", isMostlyLate: true };
}

/**
 * Finds a retry loop if the load or the capacity of the bottleneck cannot be measured. The time before the fault then
 * shows its utilization without retries, scaled by any rise in the clients' request rates and the caches' miss ratios.
 */
export function findRetryLoop(
  limit: Limit,
  { window, active }: Evidence,
  before: LoadWindow | undefined,
): Feedback {
  const repeaters = repeatersOnRoutes(limit.path.at(-1)!, window);
  const involved = Array.from(reachable(limit.path.slice(-1), ({ callers }) => callers));
  const unknown: Feedback = { loop: "unknown", repeaters };
  // With contention, the backlog lowers the capacity.
  const hasContention = (limit.nodes[0]!.spec.options as { contention?: unknown }).contention !== undefined;
  if (hasContention || !["work", "cores"].includes(limit.kind)) return unknown;
  const backlogs = involved.map(({ nodes }) => window.backlog(nodes));
  const isDraining = sum(backlogs.map((one) => one.at(-1)! - (1 - 2 * MARGIN) * one[0]!)) < 0;
  const isPlain = repeaters.length === 0 && involved.every(({ kind }) => kind !== "cache");
  if (isPlain && (isDraining || before === undefined)) return { loop: "none" };
  if (before === undefined || active.length > 0) return unknown;
  const growth = involved.map((one) =>
    one.kind === "cache"
      ? growthThrough(one, before, window)
      : one.kind !== "clients"
        ? 1
        : loadOf(one.nodes[0]!)?.thinkTime === undefined
          ? window.rate(one.nodes, "started") /
            Math.max(window.perSecond(1), before.rate(one.nodes, "started"))
          : Infinity,
  );
  const healthyUtilization = ownUtilization(limit.nodes, before);
  const utilization = growth.reduce((product, one) => product * Math.max(1, one), healthyUtilization);
  const margin = Math.max(MARGIN, 2 * Math.sqrt(before.perSecond(1) / before.rate(limit.nodes, "served")));
  // A few retries of an expensive endpoint can be most of the work.
  const minRetried = hasDifferentEndpoints(limit.nodes) ? MARGIN : MIN_RETRIED;
  if (!(utilization * (1 + margin) < 1) || isDraining || (repeaters[0]?.fraction ?? 0) < minRetried)
    return unknown;
  return { loop: repeaters[0]!.loop, repeaters, healthyUtilization };
}

/** The fraction of some tier's arrivals that must be repeats for `findRetryLoop` to blame them. */
const MIN_RETRIED = 0.25;

/** Returns the fraction of the responses to some callers that arrive after their timeout. */
export function lateFraction(nodes: Component["nodes"], window: LoadWindow): number {
  return ratio(window.rate(nodes, "late"), window.rate(nodes, "late", "timely"));
}

/** Returns the factor by which the fraction of a cache's requests that are misses or writes has grown. */
function growthThrough({ nodes }: Component, before: LoadWindow, now: LoadWindow): number {
  const [was, is] = [before, now].map((window) =>
    ratio(window.rate(nodes, "misses", "writes"), window.rate(nodes, "misses", "writes", "hits", "stale")),
  );
  return is === 0 ? 1 : is! / was!;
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
