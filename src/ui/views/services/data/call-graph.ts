import { addToGroup } from "../../../../base/index.ts";
import type { RunInfo } from "../../../../session/index.ts";

/** A system or a group of clients in the graph of calls. */
export interface CallGroup {
  readonly name: string;
  /** `service`, `cache`, `queue`, `stream`: its nodes tell how much they do. `balancer`: stands between others. `store`: any other system. */
  readonly kind: "clients" | "service" | "cache" | "queue" | "stream" | "load-balancer" | "store";
  /** Ids, ascending. */
  readonly nodes: readonly number[];
  /** Names of the systems that it calls, in the document's order: those behind a balancer, not the balancer. */
  readonly calls: readonly string[];
  /** The balancers through which it calls, by the name of the system behind. */
  readonly through: ReadonlyMap<string, string>;
  /** Calls on the longest way to it from a caller whom nobody calls: 0 for clients. */
  readonly layer: number;
}

/** All groups of a run, in the document's order: clients last, as its nodes are. */
export function callGraphOf({ nodes, calls, measures }: RunInfo): readonly CallGroup[] {
  const members = new Map<string, number[]>();
  for (const [id, node] of nodes.entries()) {
    const name = node.group ?? (node.kind === "client" ? CLIENTS : node.program);
    const known = members.get(name);
    if (known === undefined) members.set(name, [id]);
    else known.push(id);
  }
  // A store does not count arrivals, although it has a backlog and delayed requests.
  const measured = new Set(measures.filter(({ name }) => name === "arrived").map(({ node }) => node));
  const kindOf = (id: number): CallGroup["kind"] => {
    const { kind, program } = nodes[id]!;
    if (kind === "client") return "clients";
    return OWN_KINDS.find((own) => own === program) ?? (measured.has(id) ? "service" : "store");
  };
  const names = Array.from(members.keys());
  // A run of one system has no names to call: its clients call it.
  const edges =
    calls.length > 0
      ? calls
      : names
          .filter((name) => kindOf(members.get(name)![0]!) !== "clients" && members.has(CLIENTS))
          .map((to) => ({ from: CLIENTS, to }));
  const isBalancer = (name: string): boolean => kindOf(members.get(name)![0]!) === "load-balancer";
  const direct = edges
    .filter(({ from }) => !isBalancer(from))
    .map((edge) => behindBalancers(edge, edges, isBalancer));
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
/** Programs that are drawn in their own way. */
const OWN_KINDS = ["load-balancer", "cache", "queue", "stream"] as const;

/** Its nodes tell how much they do: it has charts, and a story. */
export function isMeasured({ kind }: CallGroup): boolean {
  return kind !== "clients" && kind !== "load-balancer" && kind !== "store";
}

/** The most groups that the stage draws or a list names. */
export const MAX_SHOWN_GROUPS = 60;

/**
 * Returns at most `MAX_SHOWN_GROUPS` groups, in their original order. The selected group and the systems that it calls come first.
 * Systems then take at least half of the places, and their clients take the rest.
 */
export function abridgeGroups(groups: readonly CallGroup[], selected: string): readonly CallGroup[] {
  if (groups.length <= MAX_SHOWN_GROUPS) return groups;
  const shown = new Set<string>();
  const show = (candidates: readonly CallGroup[], limit = MAX_SHOWN_GROUPS): void => {
    for (const { name } of candidates) if (shown.size < limit) shown.add(name);
  };
  const focus = groups.filter(({ name }) => name === selected);
  const called = new Set(focus.flatMap(({ calls, through }) => [...calls, ...through.values()]));
  const systems = groups.filter(({ kind }) => kind !== "clients");
  show([...focus, ...systems.filter(({ name }) => called.has(name))]);
  show(systems, MAX_SHOWN_GROUPS / 2);
  show(groups.filter(({ calls }) => calls.includes(selected)));
  show(groups.filter(({ kind, calls }) => kind === "clients" && calls.some((name) => shown.has(name))));
  show(groups);
  return groups.filter(({ name }) => shown.has(name));
}

type Edge = RunInfo["calls"][number];

/** A balancer calls one system. */
function behindBalancers(
  { from, to }: Edge,
  edges: readonly Edge[],
  isBalancer: (name: string) => boolean,
): Edge & { readonly by?: string } {
  const next = isBalancer(to) ? edges.find((edge) => edge.from === to) : undefined;
  if (next === undefined) return { from, to };
  return { by: to, ...behindBalancers({ from, to: next.to }, edges, isBalancer) };
}

/** Longest ways. Systems that call each other in a ring end where the ring would begin again. */
export function layersOf(names: readonly string[], edges: readonly Edge[]): ReadonlyMap<string, number> {
  const layers = new Map(names.map((name) => [name, 0]));
  for (let round = 1, hasChanged = true; hasChanged && round < names.length; round++) {
    hasChanged = false;
    for (const { from, to } of edges) {
      const next = (layers.get(from) ?? 0) + 1;
      if (next > (layers.get(to) ?? Infinity) && next < names.length) {
        layers.set(to, next);
        hasChanged = true;
      }
    }
  }
  return layers;
}
