import type { Distribution, InFlightBound } from "../../runtime/index.ts";
import { meanUs } from "../../kernel/index.ts";
import type { System } from "../topology/systems.ts";
import { isSystem, settingsOf, type Edge, type Topology } from "./topology.ts";

/** A timeout of this many times the mean service time is assumed never to expire. */
const SAFE_TIMEOUT_FACTOR = 40;
const LIGHT_TAILS = new Set<Distribution["kind"]>(["constant", "uniform", "exponential"]);

/**
 * Returns the maximum number of requests that a system's callers have in flight at one of its nodes, or Infinity if no
 * bound is known. A caller that times out may send another request while the first is still being processed, so a bound
 * exists only if there are no faults and no timeout can expire.
 */
export function maxInFlight(system: System, topology: Topology): number {
  const { network, nemesis } = topology.scenario.document;
  const isDisturbed =
    nemesis !== undefined ||
    topology.faults.some(
      (fault) => !("reconfigure" in fault) || "serviceTime" in fault.to || "policy" in fault.to,
    ) ||
    [network, network.clients ?? {}, ...network.links].some(
      (link) => "duplicate" in link && link.duplicate !== 0,
    );
  const incoming = topology.edges.filter(({ to }) => to === system).map(concurrencyOf);
  if (isDisturbed || incoming.length === 0) return Infinity;
  const limit = incoming.reduce((sum, one) => sum + one.limit, 0);
  const safeUs = topology
    .optionsOf(system)
    .reduce((maxUs: number, one) => Math.max(maxUs, safeTimeoutUs(one)), 0);
  const delayUs = 2 * SAFE_TIMEOUT_FACTOR * meanUs(network.latency);
  const isLeaf = !topology.edges.some(({ from }) => from === system);
  const isSafe = ({ timeoutUs }: (typeof incoming)[number]): boolean =>
    timeoutUs >= topology.scenario.untilUs || (isLeaf && timeoutUs >= limit * safeUs + delayUs);
  return incoming.every(isSafe) ? limit : Infinity;
}

/** Returns whether the callers are closed-loop clients with at most one attempt in flight each. */
export function isSequential(edge: Edge, { faults }: Topology): boolean {
  const addsLoad = faults.some((fault) => "load" in fault || "operation" in fault);
  return !isSystem(edge.from) && !addsLoad && concurrencyOf(edge).limit < Infinity;
}

function concurrencyOf({ from, concurrency, policy }: Edge): InFlightBound {
  const unbounded = { limit: Infinity, timeoutUs: Infinity };
  if (isSystem(from)) {
    const { limit, timeoutUs } = concurrency?.bound ?? unbounded;
    return { limit: limit * from.replicas.length, timeoutUs };
  }
  const { thinkTime, script = [], overrides, timeout, deadline } = settingsOf(from);
  if (
    thinkTime === undefined ||
    policy?.hedging !== undefined ||
    script.length + Object.keys(overrides).length > 0
  )
    return unbounded;
  return {
    limit: from.clients.length,
    timeoutUs: Math.min(policy?.timeoutUs ?? timeout, policy?.deadlineUs ?? deadline),
  };
}

/**
 * Returns a duration that the service time of one request practically never exceeds, or Infinity if there is no such
 * bound.
 */
function safeTimeoutUs(options: unknown): number {
  const { serviceTime, pauses, coldStart, contention } = options as {
    readonly serviceTime?: Distribution;
  } & Record<string, unknown>;
  const isLightTailed =
    serviceTime !== undefined &&
    LIGHT_TAILS.has(serviceTime.kind) &&
    (pauses ?? coldStart ?? contention) === undefined;
  return isLightTailed ? SAFE_TIMEOUT_FACTOR * meanUs(serviceTime) : Infinity;
}
