import { KIND, type Components, type Graph } from "./graph.ts";
import type { DependencyGraph } from "./dependencies.ts";
import type { Inference } from "./inference.ts";

/** A dependency edge between two transactions. `kind` is one bit of `KIND`. */
export interface Dependency {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
}

/**
 * A cycle pattern. `first` holds the edge kinds (such as ww, wr or rw) allowed for the first edge, and `rest` holds
 * those allowed for the remaining edges. Both are bitwise ORs of `KIND` values.
 */
export interface CycleForm {
  readonly first: number;
  readonly rest: number;
  /** Whether anti-dependency (rw) edges must be nonadjacent. */
  readonly requiresNonadjacentRw?: boolean;
}

/** The step limit for finding a shorter cycle. */
const SEARCH_STEPS = 400_000;

/**
 * Scratch arrays reused across searches of one graph, so that each search costs only as much as the part that it
 * visits.
 */
export class CycleSearchBuffers {
  /**
   * Three arrays indexed by search state (see `CycleSearch`): the last search that visited the state, the edge that led
   * to it, and the previous state.
   */
  readonly visited: Int32Array;
  readonly via: Int32Array;
  readonly before: Int32Array;
  round = 0;

  constructor({ nodes }: Graph) {
    this.visited = new Int32Array(2 * nodes);
    this.via = new Int32Array(2 * nodes);
    this.before = new Int32Array(2 * nodes);
  }
}

/**
 * Returns the shortest cycle of the given form that can be found in a component within the step limit, or undefined if
 * there is none. Each dependency's `to` is the next one's `from`, wrapping around at the end.
 */
export function findCycle(
  { graph, layout }: DependencyGraph,
  component: readonly number[],
  of: Components["of"],
  form: CycleForm,
  buffers = new CycleSearchBuffers(graph),
): Dependency[] | undefined {
  const search = new CycleSearch(graph, of, form, buffers);
  let best: number[] | undefined;
  for (const node of component) {
    for (let edge = graph.starts[node]!; edge < graph.starts[node + 1]!; edge++) {
      if ((graph.kinds[edge]! & form.first) === 0 || of[graph.targets[edge]!] !== of[node]) continue;
      best = search.closeFrom(node, edge, best?.length ?? Infinity) ?? best;
    }
    if (search.steps > SEARCH_STEPS && best !== undefined) break;
  }
  return best === undefined ? undefined : toDependencies(graph, best, search.sources, layout);
}

/**
 * A breadth-first search from an edge's target back to its source. A state is a node plus a flag for whether it was
 * reached by an rw edge.
 */
class CycleSearch {
  readonly #graph: Graph;
  readonly #of: Int32Array;
  readonly #form: CycleForm;
  readonly #buffers: CycleSearchBuffers;
  steps = 0;
  /** Maps each edge of the cycles found, by edge index, to its source node. */
  readonly sources = new Map<number, number>();

  constructor(graph: Graph, of: Int32Array, form: CycleForm, buffers: CycleSearchBuffers) {
    this.#graph = graph;
    this.#of = of;
    this.#form = form;
    this.#buffers = buffers;
  }

  /** Returns a cycle that starts with the edge `first` and has fewer than `limit` edges, or undefined. */
  closeFrom(node: number, first: number, limit: number): number[] | undefined {
    const round = ++this.#buffers.round;
    const begin = 2 * this.#graph.targets[first]! + this.#flagAfter(first, 0);
    this.#buffers.visited[begin] = round;
    let level = [begin];
    for (let length = 1; length < limit && level.length > 0; length++) {
      for (const state of level) {
        if (state >> 1 === node && !(this.#mustBeNonadjacent(first) && (state & 1) === 1))
          return this.#trace(node, first, begin, state);
      }
      level = level.flatMap((state) => this.#expand(state, round));
    }
    return undefined;
  }

  #mustBeNonadjacent(edge: number): boolean {
    return this.#form.requiresNonadjacentRw === true && this.#graph.kinds[edge] === KIND.rw;
  }

  #flagAfter(edge: number, before: number): number {
    const kind = this.#graph.kinds[edge]!;
    return kind === KIND.rw ? 1 : kind === KIND.gate ? before : 0;
  }

  #expand(state: number, round: number): number[] {
    const { starts, targets, kinds } = this.#graph;
    const node = state >> 1;
    const next: number[] = [];
    for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) {
      this.steps++;
      if ((kinds[edge]! & (this.#form.rest | KIND.gate)) === 0) continue;
      if (this.#of[targets[edge]!] !== this.#of[node]) continue;
      if (this.#mustBeNonadjacent(edge) && (state & 1) === 1) continue;
      const to = 2 * targets[edge]! + this.#flagAfter(edge, state & 1);
      if (this.#buffers.visited[to] === round) continue;
      this.#buffers.visited[to] = round;
      this.#buffers.via[to] = edge;
      this.#buffers.before[to] = state;
      next.push(to);
    }
    return next;
  }

  #trace(node: number, first: number, begin: number, end: number): number[] {
    const edges: number[] = [];
    for (let state = end; state !== begin; state = this.#buffers.before[state]!) {
      edges.push(this.#buffers.via[state]!);
      this.sources.set(this.#buffers.via[state]!, this.#buffers.before[state]! >> 1);
    }
    this.sources.set(first, node);
    edges.push(first);
    return edges.reverse();
  }
}

/**
 * Converts graph edges to dependencies between transactions. An edge into a gate (an intermediate node, see
 * `buildGraph`) is extended to the transaction after the gate.
 */
function toDependencies(
  graph: Graph,
  edges: readonly number[],
  sources: ReadonlyMap<number, number>,
  layout: DependencyGraph["layout"],
): Dependency[] {
  const transactionOf = (node: number): number => (layout.isSplit ? node >> 1 : node);
  const found: Dependency[] = [];
  for (const [index, edge] of edges.entries()) {
    const kind = graph.kinds[edge]!;
    if (kind === KIND.gate) continue;
    const target = graph.targets[edge]!;
    const resolvedTarget =
      target < layout.nodes ? target : graph.targets[edges[(index + 1) % edges.length]!]!;
    found.push({ from: transactionOf(sources.get(edge)!), to: transactionOf(resolvedTarget), kind });
  }
  return found;
}

/**
 * Returns Adya's name for a cycle, based on the number and adjacency of its anti-dependencies and on whether it needs
 * process or real-time order.
 */
function classifyCycle(cycle: readonly Dependency[]): string {
  const has = (kind: number): boolean => cycle.some((one) => one.kind === kind);
  const suffix = has(KIND.realTime) ? "-realtime" : has(KIND.process) ? "-process" : "";
  return `${classifyDataEdges(cycle, has)}${suffix}`;
}

/**
 * Returns Adya's name for a cycle. A cycle of write-write edges (G0) is reported as G1c instead if either of these
 * holds:
 *
 * - The cycle includes an indeterminate transaction.
 * - The history uses registers instead of lists.
 *
 * In both cases, the cycle was inferred by assuming that reads return only committed data. It therefore proves a
 * violation of read committed, as G1c does. The name G0 would also claim a violation of read uncommitted, where that
 * assumption does not hold.
 */
export function classifyCycleInHistory(
  { style, transactions }: Inference,
  cycle: readonly Dependency[],
): string {
  const isCertain = style === "list-append" && cycle.every(({ from }) => transactions[from]!.type === "ok");
  const name = classifyCycle(cycle);
  return isCertain ? name : name.replace(/^G0/, "G1c");
}

function classifyDataEdges(cycle: readonly Dependency[], has: (kind: number) => boolean): string {
  const overwrites = cycle.filter(({ kind }) => kind === KIND.rw).length;
  if (overwrites === 0) return has(KIND.wr) ? "G1c" : "G0";
  if (overwrites === 1) return "G-single";
  const isNonadjacent = cycle.every(
    ({ kind }, index) => kind !== KIND.rw || cycle[(index + 1) % cycle.length]!.kind !== KIND.rw,
  );
  return isNonadjacent ? "G-nonadjacent" : "G2-item";
}

/**
 * Returns whether a cycle is a long fork (rw, wr, rw, wr), in which two readers observe two writes in opposite orders.
 */
export function isLongFork(cycle: readonly Dependency[]): boolean {
  return (
    classifyCycle(cycle) === "G-nonadjacent" &&
    cycle.length === 4 &&
    cycle.every(({ kind }) => kind === KIND.rw || kind === KIND.wr)
  );
}
