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
 * A chain of consecutive versions of one key. Each writer after the first read the preceding version, and no other
 * write may come between them.
 */
export interface Block {
  /** The transactions that wrote the versions in this chain of consecutive writes, oldest first. */
  readonly writers: readonly number[];
  /**
   * A block is a run of consecutive writes to one key. `begin` and `end` are the dependency graph's nodes for the start
   * (snapshot) and the commit of the transaction that made the first of those writes.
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
   * A graph node that comes after this block's last write and after all reads of that write. To order another write
   * after the whole block and its readers, one edge from this node is enough.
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
   * The number of nodes. Transaction nodes come first, followed by gates: intermediate nodes that each come after all
   * readers of one version.
   */
  readonly nodes: number;
  readonly known: EdgeList;
  /**
   * For each key, its chains of consecutive writes, whose relative order the search must choose. Keys with fewer than
   * two chains are omitted.
   */
  readonly blocks: readonly (readonly Block[])[];
  /**
   * A gate is a helper node in the graph that comes after all readers of one written value. This array holds, for each
   * gate, the transaction that wrote the value. Gates are numbered after the transaction nodes: with 10 transaction
   * nodes, element 0 describes node 10.
   */
  readonly gateWriters: readonly number[];
}

export function createProblem(inference: Inference, form: OrderForm): OrderProblem {
  return new Builder(inference, form).build();
}

/**
 * Calls `visit` for each graph edge that is needed to order two blocks (runs of consecutive writes to the same key).
 * The edges put the writes in the block `before`, and the reads of those writes, ahead of the writes in the block
 * `after`.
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
   * Adds edges from a version's writer to its readers. Returns the version's gate, a node that is ordered after all of
   * them:
   *
   * - With two or more readers, the gate is a new node.
   * - With one reader, it is that reader.
   * - With no reader, it is the writer.
   */
  #addReaders(version: Version): number {
    const { begin, end, isSplit, nodes } = this.#form.layout;
    const { writer } = version;
    if (writer >= 0) for (const reader of version.readers) this.#link(end(writer), begin(reader));
    // All `readers` will be ordered before the next write of the key. A transaction that both reads this version and
    // makes that write must be left out if it is a single graph node. Otherwise, it would be ordered before itself.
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
