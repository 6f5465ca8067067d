import type { Budget } from "../budget.ts";
import { visitTimeOrder, type NodeLayout, type TimeOrder } from "./dependencies.ts";
import { KIND } from "./graph.ts";
import { formatDependency, type ExplainedDependency } from "./explain.ts";
import type { Inference, Version } from "./inference.ts";

export interface SaturationForm {
  readonly layout: NodeLayout;
  /**
   * Whether the later of two writers of a key must have the earlier one in its snapshot, as under snapshot isolation.
   */
  readonly writersSeeEachOther: boolean;
  readonly time: TimeOrder;
}

/**
 * The result of `saturate`, which repeatedly infers which of two writers of a key must come first. It is either a cycle
 * of known and inferred dependencies, which proves a violation, or the inferred pairs of writers.
 */
export type Saturation =
  | { readonly cycle: readonly ExplainedDependency[] }
  | { readonly orders: readonly (readonly [before: number, after: number])[] };

/**
 * Looks for a dependency cycle by repeatedly inferring which of two writes to a key came first, until nothing new
 * follows. This is based on the saturation algorithm of Biswas & Enea (OOPSLA 2019, §4).
 *
 * A cycle proves a violation. At strong isolation levels such as serializability, a history without a cycle may still
 * be invalid.
 *
 * If transactions A and B write the same key, A's write comes first in either of these cases:
 *
 * - The dependency graph has a path from A to B.
 * - The graph has a path from A to a transaction that read B's write.
 *
 * In both cases, every transaction that read A's write must also precede B.
 *
 * Returns undefined if the budget is exhausted.
 */
export function saturate(inference: Inference, form: SaturationForm, budget: Budget): Saturation | undefined {
  return new Saturator(inference, form, budget).run();
}

/**
 * The versions of one key, one for each transaction that wrote it. If a transaction wrote the key several times, only
 * its last write is included.
 */
type Written = readonly Version[];

class Saturator {
  readonly #inference: Inference;
  readonly #form: SaturationForm;
  readonly #reach: Reachability;
  readonly #budget: Budget;
  readonly #orders: (readonly [number, number])[] = [];
  readonly #pairs = new Map<Version, Set<number>>();

  constructor(inference: Inference, form: SaturationForm, budget: Budget) {
    this.#inference = inference;
    this.#form = form;
    this.#budget = budget;
    this.#reach = new Reachability(form.layout.nodes);
  }

  run(): Saturation | undefined {
    try {
      this.#addKnown();
      const byKey = this.#writtenByKey();
      while (byKey.map((written) => this.#decideKey(written)).includes(true));
      return this.#budget.exceeded === undefined ? { orders: this.#orders } : undefined;
    } catch (contradiction) {
      if (contradiction instanceof Contradiction) return { cycle: contradiction.cycle };
      throw contradiction;
    }
  }

  #writtenByKey(): Written[] {
    const byKey = this.#inference.keys.map((): Version[] => []);
    for (const versions of this.#inference.writes)
      for (const version of versions) byKey[version.key]!.push(version);
    return byKey;
  }

  #addKnown(): void {
    const { transactions, versions } = this.#inference;
    const { begin, end, isSplit } = this.#form.layout;
    const arrows: Arrow[] = [];
    const link = (from: number, to: number, before: number, after: number, kind: number): void => {
      if (before !== after) arrows.push({ from, to, dependency: { from: before, to: after, kind } });
    };
    if (isSplit)
      for (const index of transactions.keys())
        arrows.push({ from: begin(index), to: end(index), dependency: undefined });
    for (const { writer, readers, later } of versions) {
      for (const reader of readers) {
        if (writer >= 0) link(end(writer), begin(reader), writer, reader, KIND.wr);
        for (const other of later) link(begin(reader), end(other), reader, other, KIND.rw);
      }
      for (const other of later)
        if (writer >= 0) link(end(writer), this.#writeOrderNode(other), writer, other, KIND.ww);
    }
    visitTimeOrder(transactions, this.#form.time, (before, after, kind) =>
      link(end(before), begin(after), before, after, kind),
    );
    if (this.#budget.spend(arrows.length)) this.#reach.addAll(arrows);
    this.#budget.spend(this.#reach.steps);
  }

  /**
   * Returns the graph node at which a ww edge into the transaction `writer` ends. Under snapshot isolation, this is the
   * node for the transaction's start, because its snapshot must include the earlier write. Otherwise, it is the node
   * for its commit.
   */
  #writeOrderNode(writer: number): number {
    const { begin, end } = this.#form.layout;
    return this.#form.writersSeeEachOther ? begin(writer) : end(writer);
  }

  /**
   * Tries to infer, for each pair of writes to one key, which write came first. Returns whether it decided any pair
   * that was undecided before.
   */
  #decideKey(written: Written): boolean {
    let isNew = false;
    for (const first of written) {
      if (!this.#budget.spend(written.length)) return false;
      for (const second of written) {
        if (first === second || this.#isDecided(first, second)) continue;
        const reason = this.#reasonFor(first, second);
        if (reason === undefined) continue;
        this.#decide(first, second, reason);
        isNew = true;
      }
    }
    return isNew;
  }

  #isDecided(first: Version, second: Version): boolean {
    return this.#pairs.get(first)?.has(second.writer) === true;
  }

  /**
   * Determines whether version `first` of a key must precede version `second`, and returns the reason:
   *
   * - -1: the dependency graph has a path from the writer of `first` to the writer of `second`.
   * - The index of a transaction: that transaction comes after the writer of `first`, yet it read `second`.
   * - Undefined: nothing forces this order.
   */
  #reasonFor(first: Version, second: Version): number | undefined {
    const { begin, end } = this.#form.layout;
    const start = this.#form.writersSeeEachOther ? begin(first.writer) : end(first.writer);
    if (this.#reach.reaches(start, end(second.writer))) return -1;
    return second.readers.find(
      (reader) => reader !== first.writer && this.#reach.reaches(end(first.writer), begin(reader)),
    );
  }

  #decide(first: Version, second: Version, reader: number): void {
    const known = this.#pairs.get(first);
    if (known === undefined) this.#pairs.set(first, new Set([second.writer]));
    else known.add(second.writer);
    this.#orders.push([first.writer, second.writer]);
    const { begin, end } = this.#form.layout;
    const arrows = this.#reach.arrows.length;
    const evidence = (): number[] => this.#evidenceFor(first, second, reader, arrows);
    this.#add(end(first.writer), this.#writeOrderNode(second.writer), () => ({
      from: first.writer,
      to: second.writer,
      kind: KIND.ww,
      evidence,
      formatReason: (names) => this.#formatOrder(first, second, reader, arrows, names),
    }));
    for (const other of first.readers) {
      if (other === second.writer) continue;
      const key = this.#inference.keys[first.key]!;
      this.#add(begin(other), end(second.writer), () => ({
        from: other,
        to: second.writer,
        kind: KIND.rw,
        evidence: () => [...evidence(), first.writer],
        formatReason: (names) =>
          `${names(other)} read ${names(first.writer)}'s write of ${key}, and ${names(second.writer)} overwrote it, because ${this.#formatOrder(first, second, reader, arrows, names)}`,
      }));
    }
  }

  /**
   * Returns the transactions that show why version `first` must precede version `second`. `arrows` is the number of
   * edges that the dependency graph had when this order was inferred. Later edges are ignored, so that the
   * justification is not circular.
   */
  #evidenceFor(first: Version, second: Version, reader: number, arrows: number): number[] {
    const { begin, end } = this.#form.layout;
    const path =
      reader >= 0
        ? this.#reach.shortestPath(end(first.writer), begin(reader), arrows)
        : this.#pathBetween(first, second, arrows);
    const found = path.flatMap(({ dependency }) =>
      dependency === undefined ? [] : [dependency.from, dependency.to, ...(dependency.evidence?.() ?? [])],
    );
    return reader >= 0 ? [reader, ...found] : found;
  }

  /**
   * Returns a shortest path in the dependency graph from the writer of `first` to the writer of `second`, as evidence
   * for why `first` came first.
   *
   * `arrows` is the number of edges that the graph had when that order was inferred. Later edges are ignored, because
   * they may be consequences of that very order.
   */
  #pathBetween(first: Version, second: Version, arrows: number): readonly Arrow[] {
    const { begin, end } = this.#form.layout;
    const start = this.#form.writersSeeEachOther ? begin(first.writer) : end(first.writer);
    return this.#reach.shortestPath(start, end(second.writer), arrows);
  }

  #formatOrder(
    first: Version,
    second: Version,
    reader: number,
    arrows: number,
    names: (one: number) => string,
  ): string {
    const [a, b, key] = [names(first.writer), names(second.writer), this.#inference.keys[first.key]!];
    if (reader >= 0) return `${names(reader)} saw ${a} but still read ${b}'s write of ${key}`;
    const path = this.#pathBetween(first, second, arrows).flatMap(({ dependency }) => dependency ?? []);
    const [only] = path;
    return path.length === 1 && only!.formatReason === undefined
      ? `${formatDependency(this.#inference, only!, names)}, and both wrote ${key}`
      : `${b} comes after ${a} in any case, and both wrote ${key}`;
  }

  #add(from: number, to: number, createDependency: () => ExplainedDependency): void {
    if (this.#reach.reaches(from, to)) return;
    const arrow: Arrow = { from, to, dependency: createDependency() };
    if (from === to || this.#reach.reaches(to, from)) {
      const cycleArrows = [arrow, ...(from === to ? [] : this.#reach.shortestPath(to, from))];
      throw new Contradiction(cycleArrows.flatMap((one) => one.dependency ?? []));
    }
    const before = this.#reach.steps;
    this.#reach.add(arrow);
    this.#budget.spend(this.#reach.steps - before);
  }
}

/** Thrown internally when an inferred edge closes a cycle. */
class Contradiction extends Error {
  readonly cycle: readonly ExplainedDependency[];

  constructor(cycle: readonly ExplainedDependency[]) {
    super("a contradiction");
    this.cycle = cycle;
  }
}

/** An edge of a growing DAG, with the dependency that it represents, if any. */
interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly dependency: ExplainedDependency | undefined;
}

/** The incremental transitive closure of a DAG, stored as a bit matrix. */
class Reachability {
  readonly #words: number;
  readonly #rows: Uint32Array;
  readonly #nodes: number;
  readonly arrows: Arrow[] = [];
  /**
   * The work done so far, in budget steps. Merging sixteen 32-bit words of the bit matrix counts as one step, because
   * it takes about as long as a search step.
   */
  steps = 0;

  constructor(nodes: number) {
    this.#nodes = nodes;
    this.#words = (nodes + 31) >> 5;
    this.#rows = new Uint32Array(nodes * this.#words);
  }

  reaches(from: number, to: number): boolean {
    return (this.#rows[from * this.#words + (to >> 5)]! & (1 << (to & 31))) !== 0;
  }

  /** Adds an edge unless it is already implied, and returns whether it was added. The edge must not close a cycle. */
  add(arrow: Arrow): boolean {
    const { from, to } = arrow;
    if (this.reaches(from, to)) return false;
    this.arrows.push(arrow);
    for (let node = 0; node < this.#nodes; node++) {
      if ((node === from || this.reaches(node, from)) && !this.reaches(node, to)) this.#include(node, to);
    }
    return true;
  }

  /** Adds a batch of edges to an empty graph. The edges must be acyclic. */
  addAll(arrows: readonly Arrow[]): void {
    const outgoing = Array.from({ length: this.#nodes }, (): number[] => []);
    const incoming = new Int32Array(this.#nodes);
    for (const { from, to } of arrows) {
      outgoing[from]!.push(to);
      incoming[to]!++;
    }
    for (const arrow of arrows) this.arrows.push(arrow);
    const order = [...incoming.keys()].filter((node) => incoming[node] === 0);
    for (const node of order) {
      for (const next of outgoing[node]!) if (--incoming[next]! === 0) order.push(next);
    }
    for (const node of order.reverse()) {
      for (const next of outgoing[node]!) if (!this.reaches(node, next)) this.#include(node, next);
    }
  }

  /** Returns a shortest path that uses only the first `arrows` edges. Such a path must exist. */
  shortestPath(from: number, to: number, arrows = this.arrows.length): Arrow[] {
    const outgoing = new Map<number, Arrow[]>();
    for (const arrow of this.arrows.slice(0, arrows)) {
      const known = outgoing.get(arrow.from);
      if (known === undefined) outgoing.set(arrow.from, [arrow]);
      else known.push(arrow);
    }
    const via = new Map<number, Arrow>();
    const queue = [from];
    for (const node of queue) {
      for (const arrow of outgoing.get(node) ?? []) {
        if (arrow.to === from || via.has(arrow.to)) continue;
        via.set(arrow.to, arrow);
        queue.push(arrow.to);
      }
    }
    const path: Arrow[] = [];
    for (let node = to; node !== from;) {
      const arrow = via.get(node)!;
      path.push(arrow);
      node = arrow.from;
    }
    return path.reverse();
  }

  #include(node: number, target: number): void {
    const row = node * this.#words;
    const other = target * this.#words;
    for (let word = 0; word < this.#words; word++) this.#rows[row + word]! |= this.#rows[other + word]!;
    this.#rows[row + (target >> 5)]! |= 1 << (target & 31);
    this.steps += 1 + (this.#words >> 4);
  }
}
