import { visitTimeOrder, type NodeLayout, type TimeOrder } from "../dependencies.ts";
import { EdgeList, KIND } from "../graph.ts";
import { INITIAL, type Inference, type Version } from "../inference.ts";

/** The requirements that an isolation level places on a total order of the transactions. */
export interface OrderForm {
  readonly layout: NodeLayout;
  /**
   * Whether two transactions that write the same key must not overlap, as under snapshot isolation: neither may commit
   * between the other's snapshot and commit.
   */
  readonly isExclusive: boolean;
  readonly time: TimeOrder;
}

/**
 * A run of writes to one key that must be consecutive, because they form a read-modify-write chain. For example, T1
 * writes x=1, and T2 reads x=1 and writes x=2. No other write to x may come between these two.
 */
export interface Block {
  /** The transactions that wrote the versions in this chain of consecutive writes, oldest first. */
  readonly writers: readonly number[];
  /**
   * The dependency graph's nodes for the first transaction in `writers`. `begin` is its start (snapshot), and `end` is
   * its commit.
   */
  readonly begin: number;
  readonly end: number;
  /** The graph node for the commit of the last transaction in this chain of writes. */
  readonly last: number;
  /**
   * The transactions that read the last value that this block wrote. Each is given as the dependency graph's node for
   * the start of that transaction.
   */
  readonly readers: readonly number[];
  /**
   * The graph node that marks the end of this chain of writes. It comes after the last write and after all reads of
   * that write. One edge from this node therefore orders a later write after all of them.
   */
  readonly gate: number;
}

/**
 * The problem of finding a total order of transactions in which every read observes the latest preceding commit. It is
 * a polygraph (Papadimitriou, JACM 1979) in the generalized form of PolySI (Huang et al., VLDB 2023).
 *
 * The writes to each key are grouped into blocks: chains of writes that are known to be consecutive. The problem
 * consists of a graph of known edges plus, for each pair of blocks on the same key, the choice of which comes first. An
 * order exists if and only if some combination of choices leaves the graph acyclic.
 */
export interface OrderProblem {
  readonly form: OrderForm;
  /**
   * The number of graph nodes. Transaction nodes are numbered first, followed by helper nodes called gates.
   *
   * Gates reduce the number of edges. All readers of one written value point to a gate, so one edge from the gate
   * orders a later write after every reader.
   */
  readonly nodes: number;
  readonly known: EdgeList;
  /**
   * For each key, its chains of consecutive writes, whose relative order the search must choose. Keys with fewer than
   * two chains are omitted.
   */
  readonly blocks: readonly (readonly Block[])[];
  /**
   * Maps each gate to a transaction, so that a conflict at a gate can be reported in terms of transactions. A gate is a
   * helper node that stands for "all reads of this value are done", and its entry is the transaction that wrote the
   * value.
   *
   * Gates are numbered after the transaction nodes: with 10 transaction nodes, element 0 describes node 10.
   */
  readonly gateWriters: readonly number[];
}

export function createProblem(inference: Inference, form: OrderForm): OrderProblem {
  return new Builder(inference, form).build();
}

/**
 * Calls `visit` for each graph edge that expresses "block `before` precedes block `after`". A block is a run of
 * consecutive writes to one key. The edges make the writes of `after` wait for both the writes of `before` and the
 * reads of those writes.
 */
export function visitChoice(
  { isExclusive }: OrderForm,
  before: Block,
  after: Block,
  visit: (from: number, to: number) => void,
): void {
  if (isExclusive) visit(before.last, after.begin);
  if (!isExclusive || before.gate !== before.last) visit(before.gate, after.end);
}

class Builder {
  readonly #inference: Inference;
  readonly #form: OrderForm;
  readonly #known = new EdgeList();
  readonly #gateWriters: number[] = [];
  readonly #gates = new Map<Version, number>();
  /**
   * Records read-modify-writes. If a transaction read version v1 of a key and wrote version v2, this maps v1 to v2. If
   * several transactions did so with v1, the one with the lowest index is used.
   */
  readonly #next = new Map<Version, Version>();

  constructor(inference: Inference, form: OrderForm) {
    this.#inference = inference;
    this.#form = form;
  }

  build(): OrderProblem {
    const { layout, isExclusive, time } = this.#form;
    const { keys, transactions, versions, writes } = this.#inference;
    if (layout.isSplit)
      for (const index of transactions.keys()) this.#link(layout.begin(index), layout.end(index));
    const isChained = isExclusive || !layout.isSplit;
    if (isChained) this.#findNext();
    const followers = new Set<Version>();
    for (const [version, next] of this.#next) if (version.writer !== INITIAL) followers.add(next);
    const blocks = keys.map((): Block[] => []);
    for (const written of writes)
      for (const version of written)
        if (!followers.has(version)) blocks[version.key]!.push(this.#createBlock(version));
    for (const version of versions)
      if (version.writer === INITIAL) this.#addInitial(version, blocks[version.key]!);
    for (const written of writes) for (const version of written) this.#addLater(version);
    visitTimeOrder(transactions, time, (before, after) =>
      this.#link(layout.end(before), layout.begin(after)),
    );
    return {
      form: this.#form,
      nodes: layout.nodes + this.#gateWriters.length,
      known: this.#known,
      blocks: blocks.filter((keyBlocks) => keyBlocks.length > 1),
      gateWriters: this.#gateWriters,
    };
  }

  #findNext(): void {
    const { reads, writes } = this.#inference;
    for (const [index, written] of writes.entries()) {
      for (const version of written) {
        const read = reads[index]!.find(({ key }) => key === version.key);
        if (read !== undefined && !this.#next.has(read) && this.#isFinal(read)) this.#next.set(read, version);
      }
    }
  }

  #isFinal(version: Version): boolean {
    const { writer } = version;
    return writer === INITIAL || (writer >= 0 && this.#inference.writes[writer]!.includes(version));
  }

  #createBlock(start: Version): Block {
    const { begin, end } = this.#form.layout;
    const writers: number[] = [];
    let gate = -1;
    let last = start;
    for (let version: Version | undefined = start; version !== undefined; version = this.#next.get(version)) {
      if (gate >= 0) this.#link(gate, end(version.writer));
      gate = this.#addReaders(version);
      writers.push(version.writer);
      last = version;
    }
    return {
      writers,
      begin: begin(start.writer),
      end: end(start.writer),
      last: end(last.writer),
      readers: last.readers.map(begin),
      gate,
    };
  }

  /**
   * Adds edges from a version's writer to its readers. Returns the version's gate: the graph node that stands for "this
   * version has been written, and all of its reads are done". Later writes are ordered after this node.
   *
   * The gate is a new node if there are several readers. Otherwise, the only reader serves as the gate, or the writer
   * does if there is no reader.
   */
  #addReaders(version: Version): number {
    const { begin, end, isSplit, nodes } = this.#form.layout;
    const { writer } = version;
    if (writer >= 0) for (const reader of version.readers) this.#link(end(writer), begin(reader));
    // Every node in `readers` will be ordered before the next write of the key. If the next writer also read this
    // version, leave it out of `readers`, or it would be ordered before itself. This is unnecessary if `isSplit` is
    // set, because a transaction's reads and its commit are then separate nodes.
    const next = isSplit ? undefined : this.#next.get(version)?.writer;
    const readers = version.readers.filter((reader) => reader !== next).map(begin);
    let gate = readers[0] ?? (writer < 0 ? -1 : end(writer));
    if (readers.length > 1) {
      gate = nodes + this.#gateWriters.length;
      this.#gateWriters.push(writer);
      for (const reader of readers) this.#link(reader, gate);
    }
    this.#gates.set(version, gate);
    return gate;
  }

  /** Orders the readers of the initial version before all writers of the key. */
  #addInitial(version: Version, blocks: readonly Block[]): void {
    this.#addReaders(version);
    for (const { writers } of blocks) this.#addOverwrite(version, writers[0]!);
  }

  #addLater(version: Version): void {
    const { begin, end } = this.#form.layout;
    for (const writer of version.later) {
      this.#link(end(version.writer), this.#form.isExclusive ? begin(writer) : end(writer));
      this.#addOverwrite(version, writer);
    }
  }

  /** Orders the readers of a version before the writer of a later version. */
  #addOverwrite(version: Version, writer: number): void {
    const { end, isSplit } = this.#form.layout;
    const gate = this.#gates.get(version) ?? -1;
    if (gate >= 0) this.#link(gate, end(writer));
    const next = isSplit ? undefined : this.#next.get(version)?.writer;
    if (next !== undefined && next !== writer) this.#link(end(next), end(writer));
  }

  #link(from: number, to: number): void {
    this.#known.add(from, to, KIND.gate);
  }
}
