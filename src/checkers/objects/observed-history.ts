import type { Operation } from "../../history/index.ts";
import { Versions, type WritePosition } from "./versions.ts";
import { countLeading } from "../../base/index.ts";

/** Sentinels in `reads`: an operation that observed nothing, and one that observed a value that was never written. */
export const NOTHING = -1;
export const THIN_AIR = -2;

/**
 * A history in which it is known which writes each read observed (the reads-from relation). It contains the operations
 * that definitely took effect, plus indeterminate writes. A successful cas atomically reads its expected value and
 * writes the new one. Failed cas operations are omitted.
 *
 * Including an indeterminate write that no read observed cannot cause a false violation. A checker can always treat
 * that write as happening after all other operations, because it is the last operation of its process (as in Jepsen)
 * and these checkers ignore real time.
 */
export interface ObservedHistory {
  readonly layout: Layout;
  readonly versions: Versions;
  /** The version that each operation observed, or `NOTHING` or `THIN_AIR`. */
  readonly reads: Int32Array;
}

/**
 * The indexes of the writes that an operation observed, oldest first. `writes` is undefined for a value that was never
 * written.
 */
interface Seen {
  readonly reader: number;
  readonly writes: readonly number[] | undefined;
  readonly fromInitial: boolean;
}

/**
 * Returns a history that contains only the operations in `retained`. Reads are adjusted so that removing a write never
 * introduces a violation. For example, take put "a", append "b", and an operation that observed "ab":
 *
 * - If the append is removed, the operation observes "a" instead.
 * - If the put is removed and the operation is a read, the read is removed too.
 * - If the put is removed and the operation is a cas, the cas becomes a plain write.
 */
export function restrict(history: ObservedHistory, retained: Iterable<number>): ObservedHistory {
  const { layout, versions, reads } = history;
  const wanted = dropReadsWithoutBase(history, new Set(retained));
  const numbers = new Map(wanted.map((operation, index) => [operation, index]));
  const effective = findEffective(history, numbers);
  const seen = wanted.flatMap((operation, reader): Seen[] => {
    const version = reads[operation]!;
    if (version === NOTHING || !effective.has(operation)) return [];
    if (version === THIN_AIR) return [{ reader, writes: undefined, fromInitial: false }];
    const base = versions.baseOf(version);
    if (base >= 0 && !numbers.has(base)) return [];
    const writes = versions.writesOf(version).flatMap((write) => numbers.get(write) ?? []);
    return [{ reader, writes, fromInitial: base < 0 }];
  });
  const writes = new Set(
    wanted.filter((operation) => layout.isWrite(operation)).map((one) => layout.operations[one]!),
  );
  return createHistory(
    wanted.map((operation) => layout.operations[operation]!),
    writes,
    seen,
  );
}

/**
 * Returns the operations that definitely took effect: `ok` operations and indeterminate ones whose writes were
 * observed.
 */
function findEffective(
  { layout, versions, reads }: ObservedHistory,
  retained: ReadonlyMap<number, number>,
): Set<number> {
  const effective = new Set<number>();
  const waiting = Array.from(retained.keys()).filter(
    (operation) => layout.operations[operation]!.type === "ok",
  );
  for (let operation = waiting.pop(); operation !== undefined; operation = waiting.pop()) {
    if (effective.has(operation)) continue;
    effective.add(operation);
    const last = reads[operation]! < 0 ? -1 : versions.lastOf(reads[operation]!);
    if (retained.has(last)) waiting.push(last);
  }
  return effective;
}

/**
 * Returns the operations in `retained`, in invocation order, dropping each read whose value came from a put outside
 * `retained`. For example, after put "a" and append "b", a read of "ab" is kept only if the put is kept.
 */
function dropReadsWithoutBase(
  { layout, versions, reads }: ObservedHistory,
  retained: ReadonlySet<number>,
): number[] {
  const hasBase = (operation: number): boolean => {
    const base = reads[operation]! < 0 ? -1 : versions.baseOf(reads[operation]!);
    return base < 0 || retained.has(base) || layout.isWrite(operation);
  };
  return Array.from(retained)
    .filter(hasBase)
    .sort((a, b) => a - b);
}

function createHistory(
  operations: readonly Operation[],
  writes: ReadonlySet<Operation>,
  seen: readonly Seen[],
): ObservedHistory {
  const layout = new Layout(operations, (operation) => writes.has(operation));
  const versions = new Versions((write) => layout.positionOfWrite(write));
  const reads = new Int32Array(operations.length).fill(NOTHING);
  for (const { reader, writes: path, fromInitial } of seen)
    reads[reader] = path === undefined ? THIN_AIR : toVersion(layout, versions, reader, path, fromInitial);
  return { layout, versions, reads };
}

function toVersion(
  layout: Layout,
  versions: Versions,
  reader: number,
  path: readonly number[],
  fromInitial: boolean,
): number {
  const first = fromInitial ? versions.initial(layout.key[reader]!) : versions.base(path[0]!);
  return path.slice(fromInitial ? 0 : 1).reduce((version, write) => versions.append(version, write), first);
}

/**
 * Indexes operations by process and key. Processes and keys are numbered in order of appearance, and operations by
 * their index. Each process's operations are in invocation order, which defines process order.
 */
export class Layout {
  readonly operations: readonly Operation[];
  readonly process: Int32Array;
  /** Each operation's zero-based position within its process. */
  readonly position: Int32Array;
  readonly key: Int32Array;
  readonly keys: number;
  /**
   * Indexed by operation. For a write, the number of earlier writes by the same process to the same key. For any other
   * operation, -1.
   */
  readonly rank: Int32Array;
  /** The operations of each process. */
  readonly byProcess: readonly (readonly number[])[];
  readonly #writes: Map<number, number[]>[] = [];

  constructor(operations: readonly Operation[], isWrite: (operation: Operation) => boolean) {
    const count = operations.length;
    const byProcess: number[][] = [];
    this.operations = operations;
    this.process = numberOf(operations.map(({ process }) => process));
    this.key = numberOf(operations.map(({ key }) => key));
    this.keys = this.key.reduce((max, key) => Math.max(max, key + 1), 0);
    this.position = new Int32Array(count);
    this.rank = new Int32Array(count).fill(-1);
    for (let index = 0; index < count; index++) {
      const process = this.process[index]!;
      const own = (byProcess[process] ??= []);
      this.position[index] = own.push(index) - 1;
      if (isWrite(operations[index]!)) this.rank[index] = this.#addWrite(index, process) - 1;
    }
    this.byProcess = byProcess;
  }

  get processes(): number {
    return this.byProcess.length;
  }

  isWrite(operation: number): boolean {
    return this.rank[operation]! >= 0;
  }

  /** Returns a process's writes to a key, in process order. A write's index in this list is its `rank`. */
  writesOf(process: number, key: number): readonly number[] {
    return this.#writes[process]?.get(key) ?? [];
  }

  /**
   * Finds the last write to `key` among the first `count` operations of `process`. Returns its index in the list of
   * that process's writes to the key, or -1 if there is none.
   */
  rankWithin(process: number, key: number, count: number): number {
    const writes = this.writesOf(process, key);
    return countLeading(writes.length, (rank) => this.position[writes[rank]!]! < count) - 1;
  }

  positionOfWrite(write: number): WritePosition {
    return { process: this.process[write]!, rank: this.rank[write]! };
  }

  #addWrite(index: number, process: number): number {
    const byKey = (this.#writes[process] ??= new Map<number, number[]>());
    const own = byKey.get(this.key[index]!);
    if (own !== undefined) return own.push(index);
    byKey.set(this.key[index]!, [index]);
    return 1;
  }
}

function numberOf(names: readonly (number | string | undefined)[]): Int32Array {
  const numbers = new Map<number | string | undefined, number>();
  return Int32Array.from(names, (name) => {
    const known = numbers.get(name);
    if (known !== undefined) return known;
    numbers.set(name, numbers.size);
    return numbers.size - 1;
  });
}
