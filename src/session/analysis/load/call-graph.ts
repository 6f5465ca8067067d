import { reachable, addToGroup } from "../../../base/index.ts";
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
  /** For a group of clients that share one node, their number. */
  readonly users?: number | undefined;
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
  /** For a replica set, the name of its controller. */
  readonly controller?: string;
  /** For a replica set, the versions that its replicas can have. */
  readonly versions?: readonly string[];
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
    .flatMap((edge) => resolveBackends(edge, edges, isBalancer));

  const outgoing = new Map<string, typeof direct>();
  for (const edge of direct) addToGroup(outgoing, edge.from, edge);
  return names.map((name) => {
    const called = outgoing.get(name) ?? [];
    const own = members.get(name)!;
    const kind = kindOf(own[0]!);
    const { slot } = nodes[own[0]!]!;
    return {
      name,
      kind,
      nodes: own,
      ...(slot && {
        controller: nodes[slot.controller]!.group!,
        versions: [...new Set(own.map((id) => nodes[id]!.slot!.version))],
      }),
      users: nodes[own[0]!]!.users,
      calls: called.flatMap(({ to }) => (members.has(to) ? [to] : [])),
      through: new Map(called.flatMap(({ to, by }) => (by === undefined ? [] : [[to, by]]))),
    };
  });
}

const CLIENTS = "clients";

/** Returns whether a group reports load metrics. Only such groups have charts and an incident timeline. */
export function isMeasured({ kind }: CallGroup): boolean {
  return ["service", "cache", "queue", "stream"].includes(kind);
}

type Edge = RunInfo["calls"][number];

/** Resolves an edge through load balancers to the systems behind them. */
function resolveBackends(
  { from, to }: Edge,
  edges: readonly Edge[],
  isBalancer: (name: string) => boolean,
): (Edge & { readonly by?: string })[] {
  if (!isBalancer(to)) return [{ from, to }];
  const backendsOf = (name: string): string[] => edges.flatMap((edge) => (edge.from === name ? edge.to : []));
  const balancers = reachable([to], (name) => backendsOf(name).filter(isBalancer));
  const found = Array.from(balancers).flatMap((by) =>
    backendsOf(by).map((backend) => [backend, by] as const),
  );
  return Array.from(new Map(found), ([backend, by]) => ({ from, to: backend, by })).filter(
    (edge) => !isBalancer(edge.to),
  );
}

/** A system in which one group of clients calls one server, possibly through a load balancer. */
export interface RetryChain {
  readonly clients: CallGroup;
  readonly server: CallGroup;
  /** The store that the server calls. */
  readonly store: CallGroup | undefined;
}

/** Returns the run's chain, or undefined if it has another shape, or if its clients have no rate or no timeout. */
export function retryChainOf({ nodes }: RunInfo, groups: readonly CallGroup[]): RetryChain | undefined {
  const [clients, ...otherClients] = groups.filter(({ kind }) => kind === "clients");
  const server = groups.find(({ name }) => name === clients?.calls[0]);
  if (clients === undefined || server === undefined || otherClients.length > 0) return undefined;
  const [store, ...others] = groups.filter(
    (one) => one !== clients && one !== server && one.kind !== "load-balancer",
  );
  const { hasRate, policy } = nodes[clients.nodes[0]!]!;
  const isServer =
    server.kind === "service" ||
    (server.kind === "store" &&
      server.nodes.length === 1 &&
      nodes[server.nodes[0]!]!.cpuPerEventUs !== undefined);
  const isChain = isServer && others.length === 0 && (store === undefined || store.kind === "store");
  return isChain && hasRate && Number.isFinite(policy?.timeoutUs) ? { clients, server, store } : undefined;
}
