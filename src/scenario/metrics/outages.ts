/** Determines which client groups and systems depend on a system that is down. */
import type { Node, SystemCall } from "../../cluster/index.ts";
import type { ClientGroupEvidence, RecoveryEvidence } from "../../metrics/index.ts";
import type { ClientOptions } from "../../workloads/index.ts";
import { callsOf } from "../stores.ts";

type Call = Pick<SystemCall, "system" | "only" | "share">;

/** Returns `RecoveryEvidence.outages` for the current status of the nodes. The cost is linear in the size of the call graph. */
export function findOutages(
  nodes: readonly Node[],
  groups: readonly ClientGroupEvidence[],
): RecoveryEvidence["outages"] {
  const nameOf = ({ spec }: Node): string => spec.group ?? "";
  const replicas = nodes.filter(({ isReplica }) => isReplica);
  const running = new Set(replicas.filter(({ status }) => status === "up").map(nameOf));
  const down = replicas.map(nameOf).filter((system) => !running.has(system));
  if (down.length === 0) return new Map();

  const caches = new Set(replicas.filter(({ program }) => program.storedData !== undefined).map(nameOf));
  const incoming = new Map<string, { caller: string; call: Call }[]>();
  for (const node of nodes) {
    const directory = node.isReplica
      ? undefined
      : (node.spec.options as ClientOptions | undefined)?.directory?.[0];
    const calls = node.isReplica ? callsOf(node) : [{ system: node.spec.calls ?? "" }];
    for (const call of directory === undefined ? calls : [...calls, { system: nameOf(nodes[directory]!) }]) {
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
