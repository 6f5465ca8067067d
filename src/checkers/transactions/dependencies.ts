import type { Operation } from "../../history/index.ts";
import { EdgeList, Graph, KIND } from "./graph.ts";
import type { Inference, VersionLinks } from "./inference.ts";
import { sortByEnd } from "./real-time-order.ts";

/** A mapping from each transaction to the graph nodes for its start (snapshot) and end (commit). */
export interface NodeLayout {
  readonly begin: (transaction: number) => number;
  readonly end: (transaction: number) => number;
  /**
   * The number of transaction nodes. Gates (the intermediate nodes that `buildGraph` adds) are numbered from this
   * value.
   */
  readonly nodes: number;
  readonly isSplit: boolean;
}

/**
 * Maps each transaction to a single node of the dependency graph. This suits serializability, under which a transaction
 * takes effect at a single point in time.
 */
export function wholeLayout(transactions: number): NodeLayout {
  const same = (transaction: number): number => transaction;
  return { begin: same, end: same, nodes: transactions, isSplit: false };
}

/**
 * Returns a layout with two nodes per transaction: its snapshot and its commit. Biswas & Enea (OOPSLA 2019, §5) use
 * this to reduce prefix consistency and snapshot isolation to finding a total order.
 */
export function splitLayout(transactions: number): NodeLayout {
  return {
    begin: (transaction) => 2 * transaction,
    end: (transaction) => 2 * transaction + 1,
    nodes: 2 * transactions,
    isSplit: true,
  };
}

/**
 * The ordering enforced in addition to data dependencies: none, session order (the order of each process's
 * transactions), or real-time order, which includes session order.
 */
export type TimeOrder = "none" | "sessions" | "real-time";

export interface DependencyOptions {
  readonly layout: NodeLayout;
  /**
   * Whether the later of two writers of a key must have the earlier one in its snapshot, as under snapshot isolation.
   */
  readonly writersSeeEachOther?: boolean;
  /**
   * The ordering edges to add besides the ww, wr and rw dependencies. With `real-time`, edges between transactions of
   * one process are still labeled as process order. Default: `none`.
   */
  readonly time?: TimeOrder;
}

/** Adya's direct serialization graph. Each transaction is either one node or two (its snapshot and its commit). */
export interface DependencyGraph {
  readonly graph: Graph;
  readonly layout: NodeLayout;
}

/**
 * Builds the graph of known dependencies. A version with many readers and many later writers would need an edge for
 * each pair, so those edges are routed through an intermediate node called a gate.
 */
export function buildGraph(inference: Inference, options: DependencyOptions): DependencyGraph {
  const { layout } = options;
  const edges = new EdgeList();
  const { transactions, links } = inference;
  let nodes = layout.nodes;
  if (layout.isSplit) {
    for (let index = 0; index < transactions.length; index++)
      edges.add(layout.begin(index), layout.end(index), KIND.gate);
  }
  for (const version of links) {
    addWrites(version, edges, options);
    nodes += addOverwrites(version, edges, layout, nodes);
  }
  const { time = "none" } = options;
  if (time !== "none") addOrder(transactions, edges, layout, "sessions");
  if (time === "real-time") addOrder(transactions, edges, layout, "real-time");
  return { graph: new Graph(nodes, edges), layout };
}

function addWrites(
  { writer, readers, later }: VersionLinks,
  edges: EdgeList,
  options: DependencyOptions,
): void {
  if (writer < 0) return;
  const { begin, end } = options.layout;
  for (const reader of readers) if (reader !== writer) edges.add(end(writer), begin(reader), KIND.wr);
  const next = options.writersSeeEachOther === true ? begin : end;
  for (const other of later) if (other !== writer) edges.add(end(writer), next(other), KIND.ww);
}

/**
 * Adds anti-dependency edges from a version's readers to the writers of later versions. If there are many of both, the
 * edges go through one intermediate node, numbered `gate`. Returns the number of such nodes created, 0 or 1.
 */
function addOverwrites(
  { readers, later }: VersionLinks,
  edges: EdgeList,
  layout: NodeLayout,
  gate: number,
): number {
  const { begin, end, isSplit } = layout;
  if (readers.length * later.length <= 2 * (readers.length + later.length)) {
    for (const reader of readers)
      for (const writer of later) if (reader !== writer) edges.add(begin(reader), end(writer), KIND.rw);
    return 0;
  }
  const writers = new Set(later);
  const readerWriters = isSplit ? [] : readers.filter((reader) => writers.has(reader));
  const readerWriterSet = new Set(readerWriters);
  for (const reader of readers) if (!readerWriterSet.has(reader)) edges.add(begin(reader), gate, KIND.rw);
  for (const writer of later) edges.add(gate, end(writer), KIND.gate);
  addReadersThatWrite(readerWriters, later, edges, layout);
  return 1;
}

/**
 * Adds the anti-dependency (rw) edges for the transactions that both read and overwrote one version of a key.
 *
 * Ordinary readers reach the overwriting transactions through one shared intermediate node. These transactions get
 * direct edges instead, because the shared node would lead back to them and form a false cycle.
 *
 * The first of them gets an edge to every other overwriting transaction. To avoid a quadratic number of edges, each of
 * the others gets only an edge to the one before it. That suffices to expose the lost update as a cycle.
 *
 * @param readerWriters - The transactions that read the version and overwrote it.
 * @param later - All transactions that overwrote the version.
 */
function addReadersThatWrite(
  readerWriters: readonly number[],
  later: readonly number[],
  edges: EdgeList,
  { begin, end }: NodeLayout,
): void {
  if (readerWriters.length === 0) return;
  const [first] = readerWriters as readonly [number, ...number[]];
  for (const writer of later) if (writer !== first) edges.add(begin(first), end(writer), KIND.rw);
  for (const [index, reader] of readerWriters.entries()) {
    const before = readerWriters[index - 1];
    if (before !== undefined) edges.add(begin(reader), end(before), KIND.rw);
  }
}

function addOrder(
  transactions: readonly Operation[],
  edges: EdgeList,
  { begin, end }: NodeLayout,
  time: TimeOrder,
): void {
  visitTimeOrder(transactions, time, (before, after, kind) => edges.add(end(before), begin(after), kind));
}

type Visit = (before: number, after: number, kind: number) => void;

/** Visits the pairs of transactions that are ordered by session or real time, omitting transitive pairs. */
export function visitTimeOrder(transactions: readonly Operation[], time: TimeOrder, visit: Visit): void {
  if (time === "sessions" || (time === "real-time" && !hasClock(transactions)))
    visitSessions(transactions, visit);
  if (time === "real-time") visitRealTime(transactions, visit);
}

/**
 * Returns whether the history has real timing information. It is false if two transactions of one process overlap, as
 * in a history recorded without timestamps, where all transactions overlap. Callers must then enforce session order
 * separately, because real-time order does not imply it.
 */
export function hasClock(transactions: readonly Operation[]): boolean {
  const ends = new Map<number, number>();
  for (const { process, type, invokeEntry, completeEntry } of transactions) {
    if ((ends.get(process) ?? -1) > invokeEntry) return false;
    if (type === "ok") ends.set(process, completeEntry);
  }
  return true;
}

/**
 * Orders each completed transaction before the later transactions of its process. An indeterminate transaction may
 * still be in flight, so it precedes nothing.
 */
function visitSessions(transactions: readonly Operation[], visit: Visit): void {
  const last = new Map<number, number>();
  for (const [index, { process, type }] of transactions.entries()) {
    const before = last.get(process);
    if (before !== undefined) visit(before, index, KIND.process);
    if (type === "ok") last.set(process, index);
  }
}

/**
 * Calls `visit` for pairs of transactions in which the first ended before the second began. Skips the pairs that follow
 * by transitivity, as in Elle (§5.1). For example, if A, B and C ran one after another, it visits (A, B) and (B, C),
 * but not (A, C).
 */
function visitRealTime(transactions: readonly Operation[], visit: Visit): void {
  const ends = sortByEnd(transactions);
  let ended: number[] = [];
  let next = 0;
  for (const [index, { invokeEntry }] of transactions.entries()) {
    for (; next < ends.length && transactions[ends[next]!]!.completeEntry < invokeEntry; next++) {
      const began = transactions[ends[next]!]!.invokeEntry;
      ended = ended.filter((earlier) => transactions[earlier]!.completeEntry > began);
      ended.push(ends[next]!);
    }
    for (const earlier of ended) visit(earlier, index, KIND.realTime);
  }
}
