import type { DependencyGraph } from "./dependencies.ts";
import type { Inference } from "./inference.ts";
import type { Operation } from "../../history/index.ts";

type Transactions = Inference["transactions"];

/**
 * Returns whether the nodes have an order that respects both the edges in `mask` and real time. This avoids building
 * real-time edges, which are numerous and are needed only to report a cycle.
 */
export function hasRealTimeOrder(
  { graph, layout }: DependencyGraph,
  mask: number,
  transactions: Transactions,
): boolean {
  const { nodes, starts, targets, kinds } = graph;
  /**
   * For each node, the number of things that it must wait for before this topological sort can output it:
   *
   * - One for each incoming edge from a node that has not been output yet.
   * - For the start node of a transaction T, one more for real time. That wait ends when the sort has output every
   *   transaction that completed before T was invoked.
   */
  const waiting = new Int32Array(nodes);
  for (let edge = 0; edge < targets.length; edge++)
    if ((kinds[edge]! & mask) !== 0) waiting[targets[edge]!]!++;
  for (let one = 0; one < transactions.length; one++) waiting[layout.begin(one)]!++;

  const order = new Int32Array(nodes);
  const isScheduled = new Uint8Array(nodes);
  let length = 0;
  const release = (node: number): void => {
    if (--waiting[node]! === 0) order[length++] = node;
  };
  const time = new TimeCursor(transactions);
  for (let at = 0; at < nodes; at++) {
    if (at === length)
      time.advance(
        (one) => isScheduled[layout.end(one)] === 1,
        (one) => release(layout.begin(one)),
      );
    if (at === length) return false;
    const node = order[at]!;
    isScheduled[node] = 1;
    for (let edge = starts[node]!; edge < starts[node + 1]!; edge++)
      if ((kinds[edge]! & mask) !== 0) release(targets[edge]!);
  }
  return true;
}

/**
 * Enforces real-time order during a topological sort. The cursor is a point in the history: the earliest completion of
 * a transaction that the sort has not output yet. Only transactions invoked before that point may start.
 */
class TimeCursor {
  readonly #transactions: Transactions;
  readonly #inOrderOfEnds: Int32Array;
  #ended = 0;
  #started = 0;

  constructor(transactions: Transactions) {
    this.#transactions = transactions;
    this.#inOrderOfEnds = sortByEnd(transactions);
  }

  /**
   * Lets more transactions start, now that the topological sort has made progress. Moves the cursor to the earliest
   * completion of a transaction that the sort has not output yet.
   *
   * @param isInOrder - Returns whether the sort has already output a transaction.
   * @param onBegin - Called for each transaction that was invoked before the cursor's new position and may therefore
   *   start. No transaction is reported twice.
   */
  advance(isInOrder: (transaction: number) => boolean, onBegin: (transaction: number) => void): void {
    const ends = this.#inOrderOfEnds;
    while (this.#ended < ends.length && isInOrder(ends[this.#ended]!)) this.#ended++;
    const next = this.#transactions[ends[this.#ended] ?? -1]?.completeEntry ?? Infinity;
    const isBefore = (transactionIndex: number): boolean =>
      this.#transactions[transactionIndex]!.invokeEntry < next;
    while (this.#started < this.#transactions.length && isBefore(this.#started)) onBegin(this.#started++);
  }
}

/** Returns the indexes of the successful transactions, in completion order. */
export function sortByEnd(transactions: readonly Operation[]): Int32Array {
  const count = transactions.length;
  // Sorting packed (entry, index) numbers is ten times faster than sorting with a comparator.
  const packed = new Float64Array(count);
  let ended = 0;
  for (let index = 0; index < count; index++) {
    const { type, completeEntry } = transactions[index]!;
    if (type === "ok") packed[ended++] = completeEntry * count + index;
  }
  const sorted = packed.subarray(0, ended).sort();
  const ends = new Int32Array(ended);
  for (let at = 0; at < ended; at++) ends[at] = sorted[at]! % count;
  return ends;
}
