/** Determines which client groups and systems are connected by calls, and which depend on a system that is down. */
import type { Node, SystemCall } from "../../cluster/index.ts";
import type { ClientGroupEvidence, RecoveryEvidence } from "../../metrics/index.ts";
import type { ClientOptions } from "../../workloads/index.ts";
import { callsOf } from "../stores.ts";

/** The name under which the measures of clients without a group are summed. */
export const UNGROUPED_CLIENTS = "workload";

type Call = Pick<SystemCall, "system" | "only" | "share">;

/** Returns `RecoveryEvidence.outages` for the current status of the nodes. The cost is linear in the size of the call graph. */
export function findOutages(
  nodes: readonly Node[],
  groups: readonly ClientGroupEvidence[],
): RecoveryEvidence["outages"] {
  const replicas = nodes.filter(({ isReplica }) => isReplica);
  const running = new Set(replicas.filter(({ status }) => status === "up").map(nameOf));
  const down = replicas.map(nameOf).filter((system) => !running.has(system));
  if (down.length === 0) return new Map();

  const caches = new Set(replicas.filter(({ program }) => program.storedData !== undefined).map(nameOf));
  const incoming = new Map<string, { caller: string; call: Call }[]>();
  for (const node of nodes) {
    for (const call of outgoingCalls(node, nodes)) {
      if (!incoming.has(call.system)) incoming.set(call.system, []);
      incoming.get(call.system)!.push({ caller: nameOf(node), call });
    }
  }
  // A breadth-first search toward the clients, which returns the nearest down system of each caller.
  const search = (passesCaches: boolean, follows?: (call: Call) => boolean): Map<string, string> => {
    const nearest = new Map(down.map((system) => [system, system]));
    for (const [callee, system] of nearest) {
      if (!passesCaches && callee !== system && caches.has(callee)) continue;
      for (const { caller, call } of incoming.get(callee) ?? [])
        if (!nearest.has(caller) && follows?.(call) !== false) nearest.set(caller, system);
    }
    return nearest;
  };
  // No `share` below 1 is certain to fail requests, because a retry can avoid the call.
  const requiredBy = (kind: Call["only"]): Map<string, string> =>
    search(false, ({ only = kind, share = 1 }) => only === kind && share === 1);
  const [uncached, reads, writes] = [search(false), requiredBy("reads"), requiredBy("writes")];
  const operations = new Map(groups.map((group) => [group.name, Array.from(group.operations.keys())]));
  const anyOperations = Array.from(new Set(Array.from(operations.values()).flat()));
  return new Map(
    Array.from(search(true), ([name, reachable]) => {
      const required = (operations.get(name) ?? anyOperations)
        .map((operation) => (operation === "read" ? reads : writes).get(name))
        .find((system) => system !== undefined);
      const system = required ?? uncached.get(name) ?? reachable;
      return [name, { system, isBehindCache: !uncached.has(name), isRequired: required !== undefined }];
    }),
  );
}

/** Returns the names of the client groups and systems in each connected component of the call graph. */
export function findSubgraphs(nodes: readonly Node[]): Set<string>[] {
  const neighbors = new Map(nodes.map((node) => [nameOf(node), new Set<string>()]));
  const everything = new Set([...neighbors.keys(), UNGROUPED_CLIENTS]);
  for (const node of nodes)
    for (const { system } of outgoingCalls(node, nodes)) {
      // A client that names no system calls all replicas.
      if (system === "" || nameOf(node) === "" || !neighbors.has(system)) return [everything];
      neighbors.get(nameOf(node))!.add(system);
      neighbors.get(system)!.add(nameOf(node));
    }
  const subgraphs: Set<string>[] = [];
  for (const first of neighbors.keys()) {
    const names = new Set([first]);
    for (const name of names) {
      for (const neighbor of neighbors.get(name)!) names.add(neighbor);
      neighbors.delete(name);
    }
    subgraphs.push(names);
  }
  // A system that no load reaches has no requests by which it could be judged separately.
  const loaded = nodes
    .filter(
      ({ isReplica, spec }) => !isReplica && (spec.options as ClientOptions | undefined)?.load !== undefined,
    )
    .map(nameOf);
  return subgraphs.every((names) => loaded.some((name) => names.has(name))) ? subgraphs : [everything];
}

function outgoingCalls(node: Node, nodes: readonly Node[]): readonly Call[] {
  if (node.isReplica) return callsOf(node).filter(({ share }) => share !== 0);
  const directory = (node.spec.options as ClientOptions | undefined)?.directory?.[0];
  const call = { system: node.spec.calls ?? "" };
  return directory === undefined ? [call] : [call, { system: nameOf(nodes[directory]!) }];
}

function nameOf({ spec }: Node): string {
  return spec.group ?? "";
}
