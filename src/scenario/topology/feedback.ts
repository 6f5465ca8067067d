import { connectedVia, systemsInUse } from "./call-graph.ts";
import type { Scenario } from "../scenario.ts";
import type { ClientGroup, System } from "./systems.ts";
import { isSystem, settingsOf, Topology, type Edge } from "../warnings/topology.ts";

/** The component options through which load can reduce capacity or add work. */
interface FeedbackOptions {
  readonly contention?: unknown;
  readonly passiveHealthCheck?: unknown;
  readonly healthCheck?: unknown;
  readonly retries?: { readonly most?: number };
  readonly maxDeliveries?: number;
  readonly maxStalledCount?: number;
  /** The preset, which the other options override. */
  readonly preset?: FeedbackOptions;
}

/**
 * Describes the mechanisms through which a burst of load can reduce capacity or add load. With any of them, a system
 * that looks stable may be only metastable (Bronson et al., "Metastable failures in distributed systems", HotOS 2021).
 *
 * @param active - The client groups that send requests.
 * @returns For each active group, the mechanisms in its connected component of the call graph.
 */
export function findFeedback(scenario: Scenario, active: readonly ClientGroup[]): (readonly string[])[] {
  const topology = new Topology(scenario);
  const used = new Set([...active, ...systemsInUse(scenario.document)].map(({ name }) => name));
  const edges = topology.edges.filter(({ from }) => used.has(from.name));
  const connectedTo = connectedVia(edges.map(({ from, to }) => ({ from: from.name, to: to.name })));
  const known = new Map<string | undefined, readonly string[]>();
  return active.map(({ name }) => {
    if (known.has(name)) return known.get(name)!;
    const connected = connectedTo([name]);
    const feedback = describeFeedback(
      topology.systems.filter((system) => connected.has(system.name)),
      edges.filter(({ from }) => connected.has(from.name)),
    );
    for (const other of connected) known.set(other, feedback);
    return feedback;
  });
}

function describeFeedback(systems: readonly System[], edges: readonly Edge[]): string[] {
  const ofSystems = systems.flatMap(({ name = "cluster", program, settings }) => {
    const options = settings.options as FeedbackOptions;
    const { contention, passiveHealthCheck, healthCheck, retries, preset } = options;
    const isBalancer = program.name === "load-balancer";
    return [
      contention !== undefined && `contention in "${name}"`,
      isBalancer &&
        (passiveHealthCheck ?? healthCheck ?? preset?.passiveHealthCheck ?? preset?.healthCheck) !==
          undefined &&
        `ejection by "${name}"`,
      isBalancer && (retries?.most ?? preset?.retries?.most ?? 0) > 0 && `retries by "${name}"`,
      program.name === "queue" && canRedeliver({ ...preset, ...options }) && `redelivery by "${name}"`,
    ];
  });
  const ofCalls = edges.flatMap(({ from, policy }) => {
    // Without a policy, a call is retried after a default timeout.
    const retriesByDefault = isSystem(from)
      ? ["service", "cache"].includes(from.program.name)
      : settingsOf(from).retry;
    const retries = policy === undefined ? retriesByDefault : (policy.retry?.maxAttempts ?? 1) > 1;
    const caller = `"${from.name ?? "workload"}"`;
    return [retries && `retries by ${caller}`, policy?.hedging !== undefined && `hedging by ${caller}`];
  });
  return Array.from(new Set([...ofSystems, ...ofCalls].filter((text) => typeof text === "string")));
}

/**
 * Returns whether a queue can deliver a message more than once. `maxStalledCount` sets a separate limit for
 * redeliveries after a lease expires.
 */
function canRedeliver({
  maxDeliveries = Infinity,
  maxStalledCount = maxDeliveries,
}: FeedbackOptions): boolean {
  return maxDeliveries > 1 || maxStalledCount > 1;
}
