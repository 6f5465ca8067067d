import { popFromHeap, pushOnHeap } from "../../../base/index.ts";
import { hasClock } from "../dependencies.ts";
import type { Graph } from "../graph.ts";
import type { Inference, Version } from "../inference.ts";
import type { OrderForm } from "./problem.ts";

/**
 * Guesses an order of the transactions in which every read observes the latest preceding commit. The guess is often
 * right if the store behaved correctly.
 *
 * The order is a topological sort of `graph` that follows the history's own order where possible. A transaction is
 * postponed in favor of later ones in two cases:
 *
 * - It would overwrite a version whose readers are not all in the order yet.
 * - Under snapshot isolation, it would write a key that another transaction is writing.
 *
 * If all available transactions are postponed, the earliest is placed anyway. Returns undefined if the graph has a
 * cycle.
 */
export function guessOrder(inference: Inference, form: OrderForm, graph: Graph): Int32Array | undefined {
  return new Guess(inference, form, graph).run();
}

class Guess {
  readonly #inference: Inference;
  readonly #form: OrderForm;
  readonly #graph: Graph;
  readonly #priority: Float64Array;
  /** The number of unscheduled predecessors of each node. */
  readonly #inDegrees: Int32Array;
  /** For each version, the number of its readers that have not been placed in the order yet. */
  readonly #pending: Map<Version, number>;
  readonly #current = new Map<number, Version>();
  readonly #writing = new Map<number, number>();
  readonly #waiting = new Map<number, number[]>();
  readonly #ready: number[] = [];
  readonly #stuck: number[] = [];
  readonly #isWaiting: Uint8Array;

  constructor(inference: Inference, form: OrderForm, graph: Graph) {
    this.#inference = inference;
    this.#form = form;
    this.#graph = graph;
    this.#isWaiting = new Uint8Array(graph.nodes);
    this.#inDegrees = new Int32Array(graph.nodes);
    for (const target of graph.targets) this.#inDegrees[target]!++;
    this.#pending = new Map(inference.versions.map((version) => [version, version.readers.length]));
    for (const version of inference.versions)
      if (version.position === -1) this.#current.set(version.key, version);
    this.#priority = this.#prioritize();
  }

  /**
   * Computes each graph node's priority for placement in the order, so that the guess follows the order of the history.
   * Lower values go first.
   *
   * - A transaction uses the history index of its completion.
   * - For snapshot levels, a transaction has a second node for taking its snapshot. That node uses the index of its
   *   invocation.
   * - Helper nodes, which only connect edges and belong to no transaction, go first.
   *
   * If the history has no timing information, a transaction's position within its session is used instead. All first
   * transactions then precede all second transactions, and so on.
   */
  #prioritize(): Float64Array {
    const { transactions } = this.#inference;
    const priority = new Float64Array(this.#graph.nodes).fill(-1);
    const { begin, end } = this.#form.layout;
    const sessionLengths = new Map<number, number>();
    const isTimed = hasClock(transactions);
    for (const [index, { process, type, invokeEntry, completeEntry }] of transactions.entries()) {
      const offset = sessionLengths.get(process) ?? 0;
      sessionLengths.set(process, offset + 1);
      priority[begin(index)] = isTimed ? invokeEntry : offset;
      priority[end(index)] = !isTimed ? offset : type === "ok" ? completeEntry : Infinity;
    }
    return priority;
  }

  run(): Int32Array | undefined {
    const order = new Int32Array(this.#graph.nodes);
    for (const [node, missing] of this.#inDegrees.entries()) if (missing === 0) this.#offer(node);
    for (let offset = 0; offset < order.length; offset++) {
      const node = this.#next();
      if (node === undefined) return undefined;
      order[offset] = node;
      this.#schedule(node);
    }
    return order;
  }

  readonly #isBefore = (one: number, other: number): boolean =>
    this.#priority[one]! < this.#priority[other]! ||
    (this.#priority[one] === this.#priority[other] && one < other);

  #offer(node: number): void {
    pushOnHeap(this.#ready, node, this.#isBefore);
  }

  #next(): number | undefined {
    for (;;) {
      const node = popFromHeap(this.#ready, this.#isBefore);
      if (node === undefined) break;
      const key = this.#findObstacle(node);
      if (key === undefined) return node;
      this.#isWaiting[node] = 1;
      const waiting = this.#waiting.get(key);
      if (waiting === undefined) this.#waiting.set(key, [node]);
      else waiting.push(node);
      pushOnHeap(this.#stuck, node, this.#isBefore);
    }
    for (;;) {
      const node = popFromHeap(this.#stuck, this.#isBefore);
      if (node === undefined || this.#isWaiting[node] === 1) {
        if (node !== undefined) this.#isWaiting[node] = 0;
        return node;
      }
    }
  }

  /**
   * Checks whether the transaction at `node` should be postponed, and returns the key that it must wait for. Returns
   * undefined if it can go next in the order. A transaction waits for a key that it writes in two cases:
   *
   * - Another transaction still needs to read the value that the write would replace.
   * - Under snapshot isolation, another writer of the key has started but not yet committed.
   */
  #findObstacle(node: number): number | undefined {
    const { layout, isExclusive } = this.#form;
    if (node >= layout.nodes) return undefined;
    const transaction = layout.isSplit ? node >> 1 : node;
    const written = this.#inference.writes[transaction]!;
    if (layout.isSplit && node === layout.begin(transaction)) {
      if (!isExclusive) return undefined;
      return written.find(({ key }) => (this.#writing.get(key) ?? 0) > 0)?.key;
    }
    const reads = layout.isSplit ? [] : this.#inference.reads[transaction]!;
    return written.find(({ key }) => {
      const currentVersion = this.#current.get(key);
      return (
        currentVersion !== undefined &&
        this.#pending.get(currentVersion)! > (reads.includes(currentVersion) ? 1 : 0)
      );
    })?.key;
  }

  #schedule(node: number): void {
    const { starts, targets } = this.#graph;
    for (let edge = starts[node]!; edge < starts[node + 1]!; edge++)
      if (--this.#inDegrees[targets[edge]!]! === 0) this.#offer(targets[edge]!);
    const { layout } = this.#form;
    if (node >= layout.nodes) return;
    const transaction = layout.isSplit ? node >> 1 : node;
    if (node === layout.begin(transaction)) this.#begin(transaction);
    if (node === layout.end(transaction)) this.#end(transaction);
  }

  #begin(transaction: number): void {
    for (const version of this.#inference.reads[transaction]!) {
      const pending = this.#pending.get(version)! - 1;
      this.#pending.set(version, pending);
      if (pending <= 1) this.#wake(version.key);
    }
    for (const { key } of this.#inference.writes[transaction]!)
      this.#writing.set(key, (this.#writing.get(key) ?? 0) + 1);
  }

  #end(transaction: number): void {
    for (const version of this.#inference.writes[transaction]!) {
      const { key } = version;
      this.#current.set(key, version);
      this.#writing.set(key, this.#writing.get(key)! - 1);
      this.#wake(key);
    }
  }

  #wake(key: number): void {
    const waiting = this.#waiting.get(key);
    if (waiting === undefined) return;
    this.#waiting.delete(key);
    for (const node of waiting) {
      if (this.#isWaiting[node] === 0) continue;
      this.#isWaiting[node] = 0;
      this.#offer(node);
    }
  }
}
