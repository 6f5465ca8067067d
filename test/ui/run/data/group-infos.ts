import type { NodeInfo } from "../../../../src/session/index.ts";

/**
 * Returns the nodes of several systems and their clients. For example, `[["store", 3, "people", 2]]` gives store1 to
 * store3, then people1 and people2.
 */
export function groupInfos(
  systems: readonly (readonly [system: string, replicas: number, clients: string, count: number])[],
): NodeInfo[] {
  const numbered = (group: string, count: number, more: Pick<NodeInfo, "kind" | "calls">): NodeInfo[] =>
    Array.from({ length: count }, (_, index) => ({
      name: `${group}${index + 1}`,
      program: "p",
      displayKind: more.kind === "client" ? "clients" : "store",
      group,
      ...more,
    }));
  return [
    ...systems.flatMap(([system, replicas]) => numbered(system, replicas, { kind: "replica" })),
    ...systems.flatMap(([calls, , clients, count]) => numbered(clients, count, { kind: "client", calls })),
  ];
}
