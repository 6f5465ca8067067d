import { addToGroup, groupBy } from "../../../base/index.ts";
import type { RunInfo } from "../../api.ts";

/** A system or client group in the call graph. */
export interface CallGroup {
  readonly name: string;
  /**
   * The kind of group. Services, caches, queues, and streams report load metrics. A `load-balancer` sits between other
   * groups. A `store` is any other system.
   */
  readonly kind: RunInfo["nodes"][number]["displayKind"];
  /** Node IDs in ascending order. */
  readonly nodes: readonly number[];
  /**
   * The names of the systems that this group calls, in scenario order. For a call through a load balancer, the list has
   * the system behind the load balancer.
   */
  readonly calls: readonly string[];
  /**
   * For each system that this group reaches through a load balancer, maps the system's name to the load balancer's
   * name.
   */
  readonly through: ReadonlyMap<string, string>;
  /** Length of the longest call path from a root of the graph. Clients are at layer 0. */
  readonly layer: number;
}

/** Returns all groups of a run in scenario order. As in the node list, clients come last. */
export function callGraphOf({ nodes, calls }: RunInfo): readonly CallGroup[] {
  const members = new Map<string, number[]>();
  for (const [id, node] of nodes.entries()) {
    const name = node.group ?? (node.kind === "client" ? CLIENTS : node.program);
    const known = members.get(name);
    if (known === undefined) members.set(name, [id]);
    else known.push(id);
  }
  const kindOf = (id: number): CallGroup["kind"] => nodes[id]!.displayKind;
  const names = Array.from(members.keys());
  // A single-system run declares no calls, so add an edge from its clients.
  const edges =
    calls.length > 0
      ? calls
      : names
          .filter((name) => kindOf(members.get(name)![0]!) !== "clients" && members.has(CLIENTS))
          .map((to) => ({ from: CLIENTS, to }));
  const isBalancer = (name: string): boolean => kindOf(members.get(name)![0]!) === "load-balancer";
  const direct = edges
    .filter(({ from }) => !isBalancer(from))
    .map((edge) => resolveBackend(edge, edges, isBalancer));
  const layers = layersOf(names, direct);
  const outgoing = new Map<string, typeof direct>();
  for (const edge of direct) addToGroup(outgoing, edge.from, edge);
  return names.map((name) => {
    const called = outgoing.get(name) ?? [];
    const own = members.get(name)!;
    const kind = kindOf(own[0]!);
    return {
      name,
      kind,
      nodes: own,
      calls: called.flatMap(({ to }) => (members.has(to) ? [to] : [])),
      through: new Map(called.flatMap(({ to, by }) => (by === undefined ? [] : [[to, by]]))),
      layer: kind === "clients" ? 0 : Math.max(1, layers.get(name)!),
    };
  });
}

const CLIENTS = "clients";

/** Returns whether a group reports load metrics. Only such groups have charts and an incident timeline. */
export function isMeasured({ kind }: CallGroup): boolean {
  return kind !== "clients" && kind !== "load-balancer" && kind !== "store";
}

type Edge = RunInfo["calls"][number];

/** Resolves an edge through load balancers to the backend. Each load balancer has exactly one backend system. */
function resolveBackend(
  { from, to }: Edge,
  edges: readonly Edge[],
  isBalancer: (name: string) => boolean,
): Edge & { readonly by?: string } {
  const next = isBalancer(to) ? edges.find((edge) => edge.from === to) : undefined;
  if (next === undefined) return { from, to };
  return { by: to, ...resolveBackend({ from, to: next.to }, edges, isBalancer) };
}

/**
 * Returns the layer of each named group in the call graph, which is the length of the longest chain of calls that leads
 * to the group. The call that closes a cycle is ignored, so a cycle starts at the group through which it is entered.
 */
export function layersOf(names: readonly string[], edges: readonly Edge[]): ReadonlyMap<string, number> {
  const outgoing = groupBy(edges, ({ from }) => from);
  const called = new Set(edges.map(({ to }) => to));
  const visited = new Set<string>();
  const postorder: string[] = [];
  const visit = (name: string): void => {
    if (visited.has(name)) return;
    visited.add(name);
    for (const { to } of outgoing.get(name) ?? []) visit(to);
    postorder.push(name);
  };
  for (const name of [...outgoing.keys()].sort((a, b) => Number(called.has(a)) - Number(called.has(b))))
    visit(name);
  // In reverse postorder, only the calls that close a cycle lead to an earlier group.
  const layers = new Map(names.map((name) => [name, 0]));
  for (const name of postorder.toReversed()) {
    visited.delete(name);
    for (const { to } of outgoing.get(name) ?? [])
      if (visited.has(to) && layers.has(to))
        layers.set(to, Math.max(layers.get(to)!, (layers.get(name) ?? 0) + 1));
  }
  return layers;
}
