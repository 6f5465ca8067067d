/** Determines which client groups and systems depend on a system that is down. */
import type { Node } from "../../cluster/index.ts";
import type { RecoveryEvidence } from "../../metrics/index.ts";
import type { ClientOptions } from "../../workloads/index.ts";
import { calleesOf } from "../stores.ts";

/** Returns `RecoveryEvidence.outages` for the current status of the nodes. The cost is linear in the size of the call graph. */
export function findOutages(nodes: readonly Node[]): RecoveryEvidence["outages"] {
  const nameOf = ({ spec }: Node): string => spec.group ?? "";
  const replicas = nodes.filter(({ isReplica }) => isReplica);
  const running = new Set(replicas.filter(({ status }) => status === "up").map(nameOf));
  const outages = new Map(
    replicas
      .map(nameOf)
      .filter((system) => !running.has(system))
      .map((system) => [system, { system, isBehindCache: false }]),
  );
  if (outages.size === 0) return outages;

  const caches = new Set(replicas.filter(({ program }) => program.storedData !== undefined).map(nameOf));
  const callers = new Map<string, Set<string>>();
  for (const node of nodes) {
    const directory = node.isReplica
      ? undefined
      : (node.spec.options as ClientOptions | undefined)?.directory?.[0];
    const callees = node.isReplica ? calleesOf(node) : [node.spec.calls ?? ""];
    for (const callee of directory === undefined ? callees : [...callees, nameOf(nodes[directory]!)])
      callers.set(callee, (callers.get(callee) ?? new Set<string>()).add(nameOf(node)));
  }
  // Two breadth-first searches toward the clients. The first stops at caches, and the second passes through them.
  for (const isBehindCache of [false, true])
    for (const [callee, { system }] of outages) {
      if (!isBehindCache && callee !== system && caches.has(callee)) continue;
      for (const caller of callers.get(callee) ?? [])
        if (!outages.has(caller)) outages.set(caller, { system, isBehindCache });
    }
  return outages;
}
