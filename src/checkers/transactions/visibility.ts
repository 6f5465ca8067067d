import { EdgeList, findComponents, Graph, KIND } from "./graph.ts";
import type { ExplainedDependency } from "./explain.ts";
import { findCycle } from "./cycles.ts";
import { visitTimeOrder, wholeLayout } from "./dependencies.ts";
import { INITIAL, type Inference, type Version } from "./inference.ts";
import { countLeading } from "../../base/index.ts";
import { microOperationsOf, toKeyString, type Value } from "../../history/index.ts";
import { identity } from "./steps.ts";

/** A cycle that proves a violation, `valid`, or `running` if the step limit was exceeded. */
export type VisibilityResult = readonly ExplainedDependency[] | "valid" | "running";

/**
 * The rule for which transactions' writes a reading transaction T must observe.
 *
 * - `monotonic`: each read must observe the transactions that T's earlier reads observed, and T's own earlier writes.
 * - `direct`: every transaction that T read from.
 * - `transitive`: as `direct`, plus the transactions that those read from, recursively.
 * - `causal`: as `transitive`, but also following links to the earlier transactions of the same process.
 */
export type VisibilityRule = "monotonic" | "direct" | "transitive" | "causal";

/**
 * The conclusion that transaction A (`before`) wrote a key before transaction B did. It follows from these steps:
 *
 * 1. Transaction R (`reader`) observed A, so R must read A's version of the key or a newer one.
 * 2. R read B's version (`read`).
 * 3. B's version is therefore the newer one, so A commits before B.
 */
interface InferredOrder {
  readonly before: number;
  readonly reader: number;
  readonly read: Version;
}

/**
 * Checks read atomic or causal consistency using the axioms of Biswas & Enea (OOPSLA 2019, §4.1). If a transaction
 * observes A, which writes a key, but reads B's version of that key, then A commits before B. The history is valid if
 * reads-from, session order (where it applies) and these inferred edges are acyclic, because any topological order then
 * satisfies the axioms.
 */
export function findVisibilityCycle(
  inference: Inference,
  kind: VisibilityRule,
  spend: (steps: number) => boolean,
): VisibilityResult {
  const walk = new VisibilityWalk(inference, kind);
  const clocks = kind === "causal" ? createSessionClocks(inference) : undefined;
  if (!spend(clocks?.steps ?? 0)) return "running";
  const inferredOrders: InferredOrder[] = [];
  for (const [reader, versions] of inference.reads.entries()) {
    const mayMissOwn = kind === "monotonic" && inference.writes[reader]!.length > 0;
    if (versions.length === 0 && !mayMissOwn) continue;
    const seen = kind === "monotonic" ? [] : (clocks?.latestSeen(reader) ?? walk.seenBy(reader));
    if (!spend(seen.length + versions.length)) return "running";
    const inferred =
      kind === "monotonic" ? inferMonotonicOrders(inference, reader) : inferOrders(inference, reader, seen);
    for (const inferredOrder of inferred) {
      if (isContradiction(inference, inferredOrder)) return toCycle(walk, inference, inferredOrder);
      inferredOrders.push(inferredOrder);
    }
  }
  return findCycleOf(inference, inferredOrders, walk);
}

function* inferOrders(
  inference: Inference,
  reader: number,
  seen: readonly number[],
): Generator<InferredOrder> {
  for (const before of seen) {
    for (const { key } of inference.writes[before]!) {
      for (const read of inference.reads[reader]!)
        if (read.key === key && read.writer !== before) yield { before, reader, read };
    }
  }
}

/**
 * Infers which writers must commit before others under monotonic atomic view. Once the transaction `reader` has read
 * from a transaction A, each later read of a key that A wrote must return A's version or a newer one. The same applies
 * to the reader's own earlier writes.
 */
function* inferMonotonicOrders(inference: Inference, reader: number): Generator<InferredOrder> {
  const { writes } = inference;
  const seen = new Set<number>();
  const isWritten = (before: number, key: number): boolean => writes[before]!.some((own) => own.key === key);
  for (const { read, missesOwn } of externalReads(inference, reader)) {
    if (missesOwn) yield { before: reader, reader, read };
    for (const before of seen)
      if (before !== read.writer && isWritten(before, read.key)) yield { before, reader, read };
    if (read.writer >= 0) seen.add(read.writer);
  }
}

/**
 * Returns whether a read is provably stale. The transaction `reader` should have seen the write that the transaction
 * `before` made to a key, but it read a different version (`read`). That is legal only if this version is newer than
 * the expected write. It cannot be newer in these cases:
 *
 * - It is the key's initial value.
 * - The reader made the expected write itself.
 * - The key holds a list, and reads of that list show that the expected append came later or is missing.
 */
function isContradiction({ writes }: Inference, { before, read, reader }: InferredOrder): boolean {
  if (read.writer === INITIAL || before === reader) return true;
  const written = writes[before]!.find((version) => version.key === read.key)!;
  if (read.position === undefined) return false;
  return written.position === undefined || written.position > read.position;
}

/**
 * Builds the dependency cycle for a stale read. The reader comes after transaction A (`before`), through a chain of
 * reads or session order. Yet it read a key without seeing A's write to that key, which also puts it before A.
 */
function toCycle(
  walk: VisibilityWalk,
  inference: Inference,
  { before, reader, read }: InferredOrder,
): ExplainedDependency[] {
  const name = inference.keys[read.key]!;
  const path = walk.path(reader, before);
  const steps = path.slice(1).map((to, index) => toStep(inference, path[index]!, to));
  const missed: ExplainedDependency = {
    from: reader,
    to: before,
    kind: KIND.rw,
    formatReason: (names) =>
      `${names(reader)} read ${name} without ${before === reader ? "its own" : `${names(before)}'s`} write`,
  };
  return [...steps, missed];
}

function toStep({ reads }: Inference, from: number, to: number): ExplainedDependency {
  const isRead = reads[to]!.some(({ writer }) => writer === from);
  return { from, to, kind: isRead ? KIND.wr : KIND.process };
}

function findCycleOf(
  inference: Inference,
  inferredOrders: readonly InferredOrder[],
  walk: VisibilityWalk,
): readonly ExplainedDependency[] | "valid" {
  const edges = new EdgeList();
  for (const { writer, readers, later } of inference.versions) {
    if (writer < 0) continue;
    for (const reader of readers) if (reader !== writer) edges.add(writer, reader, KIND.wr);
    for (const other of later) if (other !== writer) edges.add(writer, other, KIND.ww);
  }
  for (const [after, before] of walk.before.entries())
    if (before >= 0) edges.add(before, after, KIND.process);
  for (const { before, read } of inferredOrders) edges.add(before, read.writer, KIND.ww);
  const graph = new Graph(inference.transactions.length, edges);
  const mask = KIND.ww | KIND.wr | KIND.process;
  const { of, cyclic } = findComponents(graph, mask);
  if (cyclic.length === 0) return "valid";
  const layout = wholeLayout(inference.transactions.length);
  const cycle = findCycle({ graph, layout }, cyclic[0]!, of, { first: mask, rest: mask })!;
  return cycle.map((edge) => withReason(edge, inference, inferredOrders, walk));
}

function withReason(
  edge: ExplainedDependency,
  { keys }: Inference,
  inferredOrders: readonly InferredOrder[],
  walk: VisibilityWalk,
): ExplainedDependency {
  const matchingOrder = inferredOrders.find(
    ({ before, read }) => before === edge.from && read.writer === edge.to,
  );
  if (edge.kind !== KIND.ww || matchingOrder === undefined) return edge;
  const { before, reader, read } = matchingOrder;
  return {
    ...edge,
    evidence: () => walk.path(reader, before),
    formatReason: (names) =>
      `${names(reader)} saw ${names(before)} but still read ${names(read.writer)}'s write of ${keys[read.key]!}`,
  };
}

/**
 * Finds the transactions visible to a reader by walking backward along reads-from and, where it applies, session order.
 */
class VisibilityWalk {
  readonly #reads: readonly (readonly Version[])[];
  readonly #isTransitive: boolean;
  readonly #visited: Int32Array;
  readonly #via: Int32Array;
  #round = 0;
  /**
   * For each transaction, the previous completed transaction of its process. -1 if there is none or session order does
   * not apply.
   */
  readonly before: Int32Array;

  constructor({ reads, transactions }: Inference, kind: VisibilityRule) {
    this.#reads = reads;
    this.#isTransitive = kind === "transitive" || kind === "causal";
    this.#visited = new Int32Array(reads.length);
    this.#via = new Int32Array(reads.length);
    this.before = new Int32Array(reads.length).fill(-1);
    visitTimeOrder(transactions, kind === "causal" ? "sessions" : "none", (before, after) => {
      this.before[after] = before;
    });
  }

  seenBy(reader: number): number[] {
    const round = ++this.#round;
    this.#visited[reader] = round;
    const queue = [reader];
    const add = (seen: number, via: number): void => {
      if (seen < 0 || this.#visited[seen] === round) return;
      this.#visited[seen] = round;
      this.#via[seen] = via;
      queue.push(seen);
    };
    for (const one of queue) {
      for (const { writer } of this.#reads[one]!) add(writer, one);
      add(this.before[one]!, one);
      if (!this.#isTransitive) break;
    }
    return queue.slice(1);
  }

  /**
   * Returns the shortest chain of transactions through which `reader` observed the transaction `seen`, starting with
   * `seen`. Each transaction in the chain read from the previous one or followed it in the same session.
   */
  path(reader: number, seen: number): number[] {
    this.seenBy(reader);
    const chain = [seen];
    for (let one = seen; one !== reader;) chain.push((one = this.#via[one]!));
    return chain;
  }
}

/**
 * The maximum total number of vector clock entries. For larger histories, visibility is computed by a graph walk per
 * transaction instead.
 */
const MAX_CLOCK_CELLS = 1 << 24;

/**
 * Vector clocks that record each transaction's causal past, with one counter per session. A transaction's causal past
 * consists of the transactions that it read from, the earlier transactions of its session, and their causal pasts.
 *
 * The clocks speed up the search for stale reads. For example, if one session wrote a key three times in a reader's
 * causal past, the read needs to be compared only with the third write.
 */
export interface SessionClocks {
  /**
   * Returns the transactions whose writes the transaction `reader` must observe. These are the transactions in its
   * causal past that wrote a key that it reads. If a session wrote such a key several times, only the latest of those
   * writers is included.
   */
  readonly latestSeen: (reader: number) => readonly number[];
  readonly steps: number;
}

/**
 * Computes the clocks, or returns undefined if there are too many sessions. Reads-from and session order must be
 * acyclic.
 */
function createSessionClocks(inference: Inference): SessionClocks | undefined {
  const { sessionOf, positionOf, sessions, before } = findSessions(inference);
  const count = inference.transactions.length;
  if (count * sessions > MAX_CLOCK_CELLS) return undefined;
  const clocks = new Int32Array(count * sessions);
  for (const [one, earlier] of inCausalOrder(inference, before)) {
    for (const seen of earlier) {
      for (let session = 0; session < sessions; session++) {
        const cell = one * sessions + session;
        clocks[cell] = Math.max(clocks[cell]!, clocks[seen * sessions + session]!);
      }
      const cell = one * sessions + sessionOf[seen]!;
      clocks[cell] = Math.max(clocks[cell]!, positionOf[seen]! + 1);
    }
  }
  const writers = findWriters(inference, sessionOf);
  const latestSeen = (reader: number): readonly number[] => {
    const found = new Set<number>();
    for (const { key } of inference.reads[reader]!) {
      for (const [session, members] of writers[key]!) {
        const last = lastBelow(members, positionOf, clocks[reader * sessions + session]!);
        if (last !== undefined) found.add(last);
      }
    }
    return [...found];
  };
  return { latestSeen, steps: clocks.length };
}

/**
 * Groups transactions into sessions. A session consists of a process's completed transactions, in order. Each
 * indeterminate transaction is a session of its own.
 */
function findSessions({ transactions }: Inference): {
  readonly sessionOf: Int32Array;
  readonly positionOf: Int32Array;
  readonly before: Int32Array;
  readonly sessions: number;
} {
  const before = new Int32Array(transactions.length).fill(-1);
  visitTimeOrder(transactions, "sessions", (earlier, later) => {
    before[later] = earlier;
  });
  const sessionOf = new Int32Array(transactions.length);
  const positionOf = new Int32Array(transactions.length);
  let sessions = 0;
  for (const [index, { type }] of transactions.entries()) {
    const earlier = type === "ok" ? before[index]! : -1;
    sessionOf[index] = earlier < 0 ? sessions++ : sessionOf[earlier]!;
    positionOf[index] = earlier < 0 ? 0 : positionOf[earlier]! + 1;
  }
  return { sessionOf, positionOf, before, sessions };
}

/**
 * Yields the transactions in causal order, each with its direct predecessors: the transactions that it read from and
 * the previous one in its session.
 */
function* inCausalOrder(
  { reads }: Inference,
  before: Int32Array,
): Generator<readonly [one: number, earlier: readonly number[]]> {
  const earlier = reads.map((versions, one) =>
    [...versions.map(({ writer }) => writer), before[one]!].filter((other) => other >= 0 && other !== one),
  );
  const later = reads.map((): number[] => []);
  for (const [one, members] of earlier.entries()) for (const other of members) later[other]!.push(one);
  const waiting = Int32Array.from(earlier, (some) => some.length);
  const ready = [...waiting.keys()].filter((one) => waiting[one] === 0);
  for (const one of ready) {
    yield [one, earlier[one]!];
    for (const next of later[one]!) if (--waiting[next]! === 0) ready.push(next);
  }
}

/** Returns the writers of each key, grouped by session and in session order. */
function findWriters(
  { keys, writes }: Inference,
  sessionOf: Int32Array,
): readonly ReadonlyMap<number, readonly number[]>[] {
  const writers = keys.map(() => new Map<number, number[]>());
  for (const [writer, versions] of writes.entries()) {
    for (const { key } of versions) {
      const known = writers[key]!.get(sessionOf[writer]!);
      if (known === undefined) writers[key]!.set(sessionOf[writer]!, [writer]);
      else known.push(writer);
    }
  }
  return writers;
}

/** Returns the last transaction whose session position is below `limit`. Positions must be ascending. */
function lastBelow(members: readonly number[], positionOf: Int32Array, limit: number): number | undefined {
  return members[countLeading(members.length, (index) => positionOf[members[index]!]! < limit) - 1];
}

/**
 * A read that returned something other than the reading transaction's own latest write. Usually it returned another
 * transaction's write, but it may also have returned one of the transaction's own older writes. `externalReads` yields
 * these reads in the order in which the transaction made them.
 */
export interface OrderedExternalRead {
  readonly read: Version;
  /** Whether the transaction wrote the key in a step before this read. */
  readonly isAfterWrite: boolean;
  /**
   * Whether the read failed to return the transaction's own latest write to the key. For a list, that write must be the
   * last element.
   */
  readonly missesOwn: boolean;
}

/** The values that a transaction has written to a key so far, and the latest of them. */
interface OwnWrites {
  readonly all: Set<unknown>;
  readonly last: unknown;
}

/** Yields a transaction's external reads in step order, including repeated reads. */
export function* externalReads(inference: Inference, reader: number): Generator<OrderedExternalRead> {
  const { keys, reads, style, transactions, writes } = inference;
  const { type, output } = transactions[reader]!;
  if (type !== "ok") return;
  const own = new Map<string, OwnWrites>();
  for (const [f, name, value] of microOperationsOf(output) ?? []) {
    const key = toKeyString(name);
    const ownWrites = own.get(key);
    if (f !== "r") {
      own.set(key, { all: (ownWrites?.all ?? new Set()).add(identity(value)), last: identity(value) });
      continue;
    }
    const seen = style === "rw-register" ? value : lastOfOthers(value, ownWrites);
    if (style === "rw-register" && ownWrites?.last === identity(seen)) continue;
    const missesOwn =
      ownWrites !== undefined && (style === "rw-register" || !endsWith(value, ownWrites.last));
    const isSeen = (one: Version): boolean => keys[one.key] === key && identity(one.value) === identity(seen);
    const read =
      reads[reader]!.find(isSeen) ??
      (missesOwn ? writes[reader]!.find((one) => keys[one.key] === key) : undefined);
    if (read !== undefined) yield { read, isAfterWrite: ownWrites !== undefined, missesOwn };
  }
}

function endsWith(list: Value, own: unknown): boolean {
  const last = (list as readonly Value[] | null)?.at(-1);
  return last !== undefined && identity(last) === own;
}

/**
 * Returns the last list element that another transaction appended, skipping the reader's own appends. Returns null if
 * there is no such element.
 */
function lastOfOthers(list: Value, ownWrites: OwnWrites | undefined): Value {
  const elements = (list ?? []) as readonly Value[];
  return elements.findLast((one) => ownWrites?.all.has(identity(one)) !== true) ?? null;
}
