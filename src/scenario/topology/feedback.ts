import { connectedVia, systemsInUse } from "./call-graph.ts";
import type { Scenario } from "../scenario.ts";
import type { ClientGroup, System } from "./systems.ts";
import { Topology, type Edge } from "../warnings/topology.ts";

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
  const ofSystems = systems.flatMap(({ name = "cluster", program, settings }) =>
    (program.recovery?.feedback?.(settings.options) ?? []).map((mechanism) => `${mechanism} "${name}"`),
  );
  const ofCalls = edges.flatMap(({ from, policy, retriesByDefault }) => {
    const retries = policy === undefined ? retriesByDefault : (policy.retry?.maxAttempts ?? 1) > 1;
    const caller = `"${from.name ?? "workload"}"`;
    return [retries && `retries by ${caller}`, policy?.hedging !== undefined && `hedging by ${caller}`];
  });
  return Array.from(new Set([...ofSystems, ...ofCalls].filter((text) => typeof text === "string")));
}
