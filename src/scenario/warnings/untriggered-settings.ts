/** Finds the conditional mechanisms that a scenario sets and that never acted in a run. Another seed or load may trigger them. */
import { valuesOf } from "../../base/index.ts";
import type { Caller, Downstream } from "../../calls/index.ts";
import type { Cluster, Ineffective, Node } from "../../cluster/index.ts";
import { formatPath, valueAtPath, type Path } from "../place-of-path.ts";
import type { Scenario } from "../scenario.ts";
import { isNeutral } from "./ineffective-settings.ts";
import { isSystem, Topology, type Edge, type Owner } from "./topology.ts";

export interface UntriggeredSetting {
  /** Its path in the scenario, such as `services.api.room`. */
  readonly setting: string;
  /** What was measured, such as "no request rejected". */
  readonly evidence: string;
}

/** Returns the settings that were triggered at none of their nodes. A crash resets a node's counters, so its settings are left out. */
export function untriggeredSettings(scenario: Scenario, cluster: Cluster): UntriggeredSetting[] {
  const topology = new Topology(scenario);
  const crashed = new Set(
    valuesOf(cluster.notes).flatMap(({ kind, text, node }) =>
      kind === "status" && text === "down" ? node : [],
    ),
  );
  const nodes = new Map(cluster.nodes.map((node) => [node.name, node]));
  const byParent = new Map<string, { parent: Path; findings: Ineffective[] }>();
  const collect = (owner: Owner, parent: Path, find: (node: Node) => Ineffective[]): void => {
    const entry = byParent.get(formatPath(parent)) ?? { parent, findings: [] };
    byParent.set(formatPath(parent), entry);
    for (const name of isSystem(owner) ? owner.replicas : owner.clients) {
      const node = nodes.get(name)!;
      entry.findings.push(...(node.state === undefined || crashed.has(node.id) ? [{}] : find(node)));
    }
  };
  for (const system of topology.systems)
    collect(system, system.optionsAt, ({ program, state }) => [
      program.untriggeredOptions?.(state, cluster.nowUs) ?? {},
    ]);
  for (const edge of topology.edges)
    if (edge.policy !== undefined && !topology.isChanged(edge.from, "policy"))
      collect(edge.from, edge.policyAt, (node) => callersOf(node, edge).map(untriggeredLayers));
  return Array.from(byParent.values()).flatMap(({ parent, findings }) =>
    Object.entries(findings[0] ?? {}).flatMap(([option, evidence]) => {
      const path = [...parent, ...option.split(".")];
      return evidence !== false &&
        findings.every((one) => one[option] === evidence) &&
        !isNeutral(option, valueAtPath(scenario.written, path))
        ? [{ setting: formatPath(path), evidence }]
        : [];
    }),
  );
}

/** Returns the callers of a node that may make the calls of an edge. */
function callersOf({ isReplica, state }: Node, edge: Edge): Caller[] {
  if (!isReplica) return [state as Caller];
  const { downstream = [] } = state as { downstream?: readonly Downstream[] };
  return downstream.filter(({ to }) => to === edge.to.name).map(({ caller }) => caller);
}

function untriggeredLayers({ options: { policy }, layers }: Caller): Ineffective {
  if (policy === undefined || layers === undefined) return {};
  const { timeouts, retries, budget, hedges, breaker, limit, room, throttle } = layers.counts;
  return {
    // A server can act on a propagated timeout before it fires.
    timeout: timeouts === 0 && !policy.propagates && "no timeout",
    retry: retries + budget === 0 && "no retry",
    budget: budget === 0 && "no retry denied",
    hedge: hedges === 0 && "no hedge sent",
    breaker: breaker === 0 && "rejected no call",
    limit: limit === 0 && "rejected no call",
    throttle: throttle === 0 && "rejected no call",
    // Calls that wait in the queue of a bulkhead are not counted.
    room: room === 0 && (policy.room?.queue ?? 0) === 0 && "rejected no call",
  };
}
