import { countLeading } from "../../base/index.ts";
import type { Budget } from "../budget.ts";
import type { CausalOrder } from "./causal/causal-order.ts";
import { Graph, READS_FROM, type Step } from "./graph.ts";
import type { ObservedHistory } from "./observed-history.ts";
import type { Arrow, Violation } from "./violation.ts";
import { joinTruncated } from "../describe.ts";

/**
 * The names, such as `CyclicSC`, under which a caller reports the two violations that inferring an order of the writes
 * can reveal:
 *
 * - `cyclic`: the inferred order has a cycle.
 * - `initial`: a write precedes a read that returned the initial value.
 */
export interface SaturationNames {
  readonly cyclic: string;
  readonly initial: string;
}

/** The step limit for finding the shortest cycle to report, once the order is known to be cyclic. */
const MAX_CYCLE_SEARCH_STEPS = 2_000_000;

/**
 * Infers the order in which one process must have observed the writes (hb in Bouajjani et al., POPL 2017, §5.3).
 *
 * It starts from a known order and adds to it until nothing new can be inferred. For example, suppose that write(x, 1)
 * precedes a read of x that returned 2. The 1 must have been overwritten, so write(x, 1) precedes write(x, 2). If the
 * value that was read is a put followed by appends, the overwritten write precedes the put.
 *
 * The reads are consistent if and only if the resulting order meets both of these conditions:
 * - It is acyclic.
 * - Every read of a key's initial value is free of preceding writes to that key.
 *
 * As in `CausalOrder`, the order is stored as vector clocks, so each step is linear in the number of processes.
 */
export class Saturation {
  readonly #history: ObservedHistory;
  readonly #graph: Graph;
  readonly #clocks: Int32Array;
  readonly #processes: number;
  readonly #budget: Budget;
  /** The inferred edges. `#graph` labels each inferred edge with its index in this array. */
  readonly #inferredEdges: InferredEdge[] = [];
  /**
   * The IDs of the values that already have their own node in `#graph`. A value built by appends gets a node so that
   * each read of it needs only one edge, instead of one edge per append. The node's number is the operation count plus
   * the value's ID.
   */
  readonly #versionsWithNode = new Set<number>();
  readonly #edgeKeys = new Set<number>();
  /** The versions whose writes have already been ordered. */
  readonly #orderedVersions = new Set<number>();

  /** Initializes the order to process order. */
  constructor(history: ObservedHistory, budget: Budget) {
    const { operations, processes, process, position } = history.layout;
    const versions = history.versions.count;
    this.#history = history;
    this.#graph = new Graph(history, versions);
    this.#processes = processes;
    this.#clocks = new Int32Array((operations.length + versions) * processes);
    this.#budget = budget;
    for (let operation = 0; operation < operations.length; operation++)
      this.#clocks[operation * processes + process[operation]!] = position[operation]! + 1;
  }

  /**
   * Seeds the inference with known causal dependencies. Copies them from `order` for the operation `last` and for every
   * operation in its causal past.
   */
  addPast(last: number, order: CausalOrder): void {
    for (let operation = 0; operation < this.#history.reads.length; operation++) {
      if (!order.reaches(operation, last)) continue;
      this.#clocks.set(order.clockOf(operation), operation * this.#processes);
      this.#addSeen(operation, order);
    }
  }

  /**
   * Records in the graph that the writes observed by the operation `reader` precede `reader`.
   *
   * A value built by appends, such as "abc", comes from many writes. To save edges, the value gets its own graph node:
   * writes -> value node -> reads. Each read of the value then needs only one edge. Like every node, the value node has
   * a vector clock, which is copied from the causal order `order`.
   */
  #addSeen(reader: number, order: CausalOrder): void {
    const { versions, reads } = this.#history;
    const seen = reads[reader]!;
    if (seen < 0 || versions.lastOf(seen) < 0) return;
    for (
      let at = seen;
      this.#nodeOf(at) !== versions.lastOf(at) && !this.#versionsWithNode.has(at);
      at = versions.parentOf(at)
    ) {
      this.#versionsWithNode.add(at);
      const before = this.#nodeOf(versions.parentOf(at));
      this.#clocks.set(order.clockOfVersion(at)!, this.#nodeOf(at) * this.#processes);
      this.#graph.add(versions.lastOf(at), this.#nodeOf(at), READS_FROM);
      if (before >= 0) this.#graph.add(before, this.#nodeOf(at), READS_FROM);
    }
    this.#graph.add(this.#nodeOf(seen), reader, READS_FROM);
  }

  /**
   * Returns the graph node that is ordered after all the writes that produced the value `version`:
   *
   * - For a value built by appends, a dedicated node.
   * - For a value produced by a single write, the write itself.
   * - For an initial value, -1.
   */
  #nodeOf(version: number): number {
    const { versions, reads } = this.#history;
    return versions.parentOf(version) < 0 ? versions.lastOf(version) : reads.length + version;
  }

  /**
   * Adds edges that place the writes that `reader` observed before `reader`, in the order in which they appear in its
   * result.
   */
  addReadsFrom(reader: number): void {
    const { versions, reads } = this.#history;
    const version = reads[reader]!;
    if (version < 0 || versions.lastOf(version) < 0) return;
    this.#graph.add(versions.lastOf(version), reader, READS_FROM);
    // Order the writes as they appear in the read's result, working backward. For example, if the result "abc" came
    // from three writes, add the edge write "b" -> write "c" and then the edge write "a" -> write "b". Stop at a
    // prefix, such as "ab", that an earlier call already handled.
    for (
      let at = version;
      versions.parentOf(at) >= 0 && !this.#orderedVersions.has(at);
      at = versions.parentOf(at)
    ) {
      this.#orderedVersions.add(at);
      const before = versions.lastOf(versions.parentOf(at));
      if (before >= 0)
        this.#infer({ from: before, to: versions.lastOf(at), read: reader, since: [reader, reader] });
    }
  }

  /** Returns whether an operation has an unfinished predecessor in another process. */
  mustWait(operation: number, isDone: (operation: number) => boolean): boolean {
    const { byProcess, process } = this.#history.layout;
    const start = operation * this.#processes;
    for (let other = 0; other < this.#processes; other++) {
      const count = this.#clocks[start + other]!;
      if (count > 0 && other !== process[operation] && !isDone(byProcess[other]![count - 1]!)) return true;
    }
    return false;
  }

  /** Returns whether `a` is `b` or precedes it in the current order. */
  #reaches(a: number, b: number): boolean {
    const { process, position } = this.#history.layout;
    return this.#clocks[b * this.#processes + process[a]!]! > position[a]!;
  }

  /** Adds an inferred edge. Returns whether it is new. */
  #infer(edge: InferredEdge): boolean {
    const { from, to } = edge;
    const edgeKey = from * this.#history.reads.length + to;
    if (from === to || this.#reaches(from, to) || this.#edgeKeys.has(edgeKey)) return false;
    this.#edgeKeys.add(edgeKey);
    this.#graph.add(from, to, this.#inferredEdges.length);
    this.#inferredEdges.push(edge);
    return true;
  }

  /** Propagates clocks along the edges. Returns the nodes that are on a cycle or reachable from one. */
  #propagate(): readonly number[] {
    const { order, cyclic } = this.#graph.sort();
    for (const node of order) {
      const next = this.#graph.nextOf(node);
      if (next >= 0) this.#joinClock(node, next);
      for (const { to } of this.#graph.edgesOf(node)) this.#joinClock(node, to);
    }
    this.#budget.spend(((order.length + this.#inferredEdges.length) * this.#processes) >> 3);
    return cyclic;
  }

  /** Merges the vector clock of `from` into the vector clock of `to`. */
  #joinClock(from: number, to: number): void {
    const clocks = this.#clocks;
    const processes = this.#processes;
    const [source, target] = [from * processes, to * processes];
    for (let one = 0; one < processes; one++) {
      if (clocks[source + one]! > clocks[target + one]!) clocks[target + one] = clocks[source + one]!;
    }
  }

  /**
   * Infers ordering edges from the given reads until no new edge appears. Returns a violation, or undefined if there is
   * none or the budget is exhausted.
   *
   * @param isGlobalOrder - Whether all processes share one order, as in sequential consistency. This adds the rule that
   *   a read precedes the writes that replace its value. For example, if write(x, 1) precedes write(x, 2), then a read
   *   that returned 1 also precedes write(x, 2).
   */
  saturate(readers: readonly number[], names: SaturationNames, isGlobalOrder = false): Violation | undefined {
    for (let isGrowing = true; isGrowing;) {
      const cyclic = this.#propagate();
      const explanation = new Explanation(this.#history, this.#graph, this.#inferredEdges);
      if (cyclic.length > 0)
        return explanation.explainCycle(cyclic, names.cyclic, this.#budget.child(MAX_CYCLE_SEARCH_STEPS));
      isGrowing = false;
      const onNew = (): boolean => (isGrowing = true);
      for (const reader of readers) {
        const initial = this.#inferBeforeRead(reader, onNew);
        if (initial >= 0) return explanation.explainInitialRead(initial, reader, names.initial);
        if (isGlobalOrder) this.#inferAfterRead(reader, onNew);
        if (!this.#budget.spend(this.#processes)) return undefined;
      }
    }
    return undefined;
  }

  /**
   * Infers the order of writes from one read. For example, if write(x, 1) precedes a read of x that returned 2, this
   * adds an edge from write(x, 1) to write(x, 2). If the value that was read includes appends, the edge leads to the
   * put that the value starts with.
   *
   * @returns Normally -1. If the read missed a preceding write and saw the key's initial value instead (possibly with
   *   appends), that is a violation, and the missed write is returned.
   */
  #inferBeforeRead(reader: number, onNew: () => void): number {
    const { layout, versions, reads } = this.#history;
    const version = reads[reader]!;
    const base = versions.baseOf(version);
    const key = layout.key[reader]!;
    for (let process = 0; process < this.#processes; process++) {
      const clock = this.#clocks[reader * this.#processes + process]!;
      const known = process === layout.process[reader] ? layout.position[reader]! : clock;
      const newest = known === 0 ? -1 : layout.rankWithin(process, key, known);
      const rank = newest < 0 ? -1 : versions.newestMissing(version, process, newest);
      if (rank < 0) continue;
      const missing = layout.writesOf(process, key)[rank]!;
      if (base < 0) return missing;
      if (this.#infer({ from: missing, to: base, read: reader, since: [missing, reader] })) onNew();
    }
    return -1;
  }

  #inferAfterRead(reader: number, onNew: () => void): void {
    const { layout, versions, reads } = this.#history;
    const version = reads[reader]!;
    const base = versions.baseOf(version);
    const key = layout.key[reader]!;
    for (let process = 0; process < this.#processes; process++) {
      const writes = layout.writesOf(process, key);
      const isBefore = (rank: number): boolean => base >= 0 && !this.#reaches(base, writes[rank]!);
      const after = countLeading(writes.length, isBefore);
      const later = writes[versions.nextMissing(version, process, after)];
      if (later === undefined || later === reader) continue;
      const since = base < 0 ? ([reader, reader] as const) : ([base, later] as const);
      if (this.#infer({ from: reader, to: later, read: reader, since })) onNew();
    }
  }
}

/**
 * An inferred ordering edge, with the reason for it. Operation `from` must precede operation `to` because of the result
 * of operation `read`.
 *
 * `since` is the previously known ordering [earlier, later] that the inference relied on. For example, if write w1
 * precedes a read r that returned the value of w2, then w1 must precede w2, and `since` is [w1, r]. If the inference
 * relied on r's result alone, `since` is [r, r].
 */
interface InferredEdge {
  readonly from: number;
  readonly to: number;
  readonly read: number;
  readonly since: readonly [number, number];
}

/**
 * Explains a contradiction in an order inferred from reads, listing the operations involved and the inferences drawn
 * from them.
 */
class Explanation {
  readonly #history: ObservedHistory;
  readonly #graph: Graph;
  /**
   * The inferred edges, in the order in which they were inferred. An edge's label in `#graph` is its index in this
   * array. The justification of an edge never uses an edge with a higher index.
   */
  readonly #inferredEdges: readonly InferredEdge[];

  constructor(history: ObservedHistory, graph: Graph, inferredEdges: readonly InferredEdge[]) {
    this.#history = history;
    this.#graph = graph;
    this.#inferredEdges = inferredEdges;
  }

  /** Explains a write that precedes a read of the initial value. */
  explainInitialRead(write: number, reader: number, pattern: string): Violation {
    const path = this.#graph.findPath(write, reader)!;
    return {
      pattern,
      operations: this.#involved(path),
      arrows: this.#arrows(path),
      explain: (name) =>
        `${name(reader)} misses ${name(write)}, which must come before it: its result derives from the initial value without that write.${this.#reasons(path, name)}`,
    };
  }

  /** Explains the shortest cycle through any of the given operations. */
  explainCycle(cyclic: readonly number[], pattern: string, budget: Budget): Violation {
    const path = this.#graph.findShortestCycle(cyclic, budget);
    return {
      pattern,
      operations: this.#involved(path),
      arrows: this.#arrows(path),
      explain: (name) => {
        const cycle = path.map(({ from }) => from).filter((from) => this.#isOperation(from));
        return `No order explains the reads, because the required order is a cycle: ${joinTruncated(cycle.map(name), ", then ")}, and back to the first.${this.#reasons(path, name)}`;
      },
    };
  }

  /** Returns the operations on a path, plus those that justify each of its inferred edges. */
  #involved(path: readonly Step[]): number[] {
    const operations = new Set<number>();
    const shown = new Set<number>();
    const visit = (steps: readonly Step[]): void => {
      for (const { from, to, label } of steps) {
        for (const node of [from, to]) if (this.#isOperation(node)) operations.add(node);
        if (label < 0 || shown.has(label)) continue;
        shown.add(label);
        const { read, since } = this.#inferredEdges[label]!;
        operations.add(read);
        if (since[0] === since[1]) continue;
        visit(this.#graph.findPath(since[0], since[1], (other) => other < label) ?? []);
      }
    };
    visit(path);
    return Array.from(operations);
  }

  /** Returns whether a graph node is an operation. All other nodes represent versions (the values of a key). */
  #isOperation(node: number): boolean {
    return node < this.#history.reads.length;
  }

  #arrows(path: readonly Step[]): Arrow[] {
    return this.#inferredEdgesOf(path).map(({ from, to, read }) => ({
      from,
      to,
      kind: from === read ? "rw" : "write order",
    }));
  }

  #reasons(path: readonly Step[], name: (operation: number) => string): string {
    const reasons = this.#inferredEdgesOf(path).map(
      ({ from, to, read }) =>
        `the result of ${name(read)} puts ${from === read ? "it" : name(from)} before ${name(to)}`,
    );
    return reasons.length === 0 ? "" : ` This is because ${joinTruncated(reasons, "; ")}.`;
  }

  #inferredEdgesOf(path: readonly Step[]): InferredEdge[] {
    return path.flatMap(({ label }) => (label >= 0 ? [this.#inferredEdges[label]!] : []));
  }
}
