import { countLeading } from "../base/index.ts";
import { initialForKey, type Initial } from "./initial-value.ts";
import { toCanonicalJson, type Operation, type Value } from "../history/index.ts";

/**
 * The provable staleness of a read. Both measures are lower bounds, because possibly concurrent writes are not counted.
 */
export interface Staleness {
  readonly read: Operation;
  /**
   * The number of newer writes that the read missed. Let w be the write whose value the read returned. Another write
   * counts if it began after w was acknowledged, and was itself acknowledged before the read began.
   */
  readonly versions: number;
  /**
   * The time from the acknowledgment of the first missed write to the read's invocation, in microseconds. It is 0 if
   * the read missed no write or the history has no timestamps.
   */
  readonly us: number;
  /**
   * The index of the history entry that acknowledged the write of the returned value. It is -1 for the initial value
   * and Infinity for an indeterminate write.
   */
  readonly since: number;
}

/**
 * Measures the staleness of each successful read: the k and t in "at most k versions or t seconds old". A read is
 * matched to a write by its value. If several writes produced the value before the read completed, the one that makes
 * the read freshest is used. An indeterminate write may take effect at any time, so its value is never provably stale.
 *
 * Omits reads of unwritten values. Also omits keys with appends, because their values do not identify a single write.
 *
 * @param initial - The initial value. Default: nil or the empty string.
 */
export function measureStaleness(operations: readonly Operation[], initial: Initial = null): Staleness[] {
  const keys = new Map<string | undefined, Operation[]>();
  for (const operation of operations) {
    const keyOperations = keys.get(operation.key);
    if (keyOperations === undefined) keys.set(operation.key, [operation]);
    else keyOperations.push(operation);
  }
  return Array.from(keys.values()).flatMap((own) => measureKey(own, initialForKey(initial, own[0]!.key)));
}

function measureKey(operations: readonly Operation[], initial: Value): Staleness[] {
  if (operations.some(({ f }) => f === "append")) return [];
  const writes = operations.filter((one) => one.type !== "fail" && writtenText(one) !== undefined);
  const initialTexts = initial === null ? ["null", '""'] : [toCanonicalJson(initial)];
  // For each value, list its writes in invocation order. `since` is a running maximum: the latest acknowledgment entry
  // of the writes up to and including this one.
  const sources = new Map(initialTexts.map((text) => [text, [{ invokeEntry: -1, since: -1 }]]));
  for (const write of writes.toSorted((a, b) => a.invokeEntry - b.invokeEntry)) {
    const text = writtenText(write)!;
    const valueWrites = sources.get(text) ?? [];
    const since = Math.max(
      valueWrites.at(-1)?.since ?? -1,
      write.type === "ok" ? write.completeEntry : Infinity,
    );
    valueWrites.push({ invokeEntry: write.invokeEntry, since });
    sources.set(text, valueWrites);
  }
  const overwrites = new Overwrites(writes.filter(({ type }) => type === "ok"));
  const measured: Staleness[] = [];
  for (const read of operations.toSorted((a, b) => a.invokeEntry - b.invokeEntry)) {
    const same = isRead(read) ? sources.get(toCanonicalJson(read.output)) : undefined;
    if (same === undefined) continue;
    // A write that is invoked after the read has completed cannot explain it.
    const visible = countLeading(same.length, (at) => same[at]!.invokeEntry < read.completeEntry);
    if (visible === 0) continue;
    const { since } = same[visible - 1]!;
    measured.push({ read, ...overwrites.between(since, read), since });
  }
  return measured;
}

/**
 * The acknowledged writes to one key, indexed by invocation. Queries must arrive in time order. Each write is inserted
 * into a Fenwick tree (1994) at the first query after its acknowledgment, so a query takes O(log n) time regardless of
 * how stale the read is.
 */
class Overwrites {
  readonly #acknowledged: readonly Operation[];
  readonly #invoked: readonly number[];
  /** For each index in `#invoked`, the write that was acknowledged first among the writes from that index on. */
  readonly #firstAcknowledged: readonly Operation[];
  readonly #tree: Int32Array;
  #counted = 0;

  constructor(writes: readonly Operation[]) {
    const byInvoke = writes.toSorted((a, b) => a.invokeEntry - b.invokeEntry);
    const first = byInvoke.slice();
    for (let at = first.length - 2; at >= 0; at--)
      if (first[at + 1]!.completeEntry < first[at]!.completeEntry) first[at] = first[at + 1]!;
    this.#acknowledged = writes.toSorted((a, b) => a.completeEntry - b.completeEntry);
    this.#invoked = byInvoke.map(({ invokeEntry }) => invokeEntry);
    this.#firstAcknowledged = first;
    this.#tree = new Int32Array(writes.length + 1);
  }

  /** Measures the writes that began after entry `since` and were acknowledged before the read began. */
  between(since: number, { invokeEntry, invokeUs }: Operation): { versions: number; us: number } {
    for (; this.#counted < this.#acknowledged.length; this.#counted++) {
      const write = this.#acknowledged[this.#counted]!;
      if (write.completeEntry > invokeEntry) break;
      this.#add(this.#indexAfter(write.invokeEntry - 1));
    }
    const index = this.#indexAfter(since);
    const versions = this.#counted - this.#sum(index);
    if (versions === 0) return { versions, us: 0 };
    return { versions, us: (invokeUs ?? 0) - (this.#firstAcknowledged[index]!.completeUs ?? invokeUs ?? 0) };
  }

  #indexAfter(entry: number): number {
    return countLeading(this.#invoked.length, (at) => this.#invoked[at]! <= entry);
  }

  #add(index: number): void {
    for (let at = index + 1; at < this.#tree.length; at += at & -at) this.#tree[at]!++;
  }

  /** Returns the number of inserted writes below the given index. */
  #sum(index: number): number {
    let sum = 0;
    for (let at = index; at > 0; at -= at & -at) sum += this.#tree[at]!;
    return sum;
  }
}

/** Returns the write that a read observed and the writes that had already overwritten it, in invocation order. */
export function writesBehind({ read, since }: Staleness, operations: readonly Operation[]): Operation[] {
  return operations.filter(
    (one) =>
      one.key === read.key &&
      one.type === "ok" &&
      writtenText(one) !== undefined &&
      (one.completeEntry === since || (one.invokeEntry > since && one.completeEntry < read.invokeEntry)),
  );
}

export function isRead({ f, type }: Operation): boolean {
  return type === "ok" && (f === "read" || f === "get");
}

/** Returns the canonical text of the value that a write or cas stores, or undefined for other operations. */
function writtenText({ f, input }: Operation): string | undefined {
  if (f === "cas") return toCanonicalJson((input as readonly Operation["input"][])[1]!);
  return f === "write" || f === "put" ? toCanonicalJson(input) : undefined;
}
