import { countLeading, formatDuration, pluralize } from "../base/index.ts";
import { initialForKey, type Initial } from "./initial-value.ts";
import { callerName, toCanonicalJson, type Operation, type Value } from "../history/index.ts";
import { describeOperation } from "./describe.ts";
import type { LevelResult, LevelWitness } from "./level-result.ts";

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
   * The history index at which the write that `read` observed was acknowledged. It is -1 if the read returned the
   * initial value, and Infinity if that write is indeterminate.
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
  // For each value, list its writes in invocation order. Each list entry also stores, in `since`, the latest
  // acknowledgment (as a history index) of that write and the ones listed before it. If a value was written several
  // times, a read is thereby assumed to have seen the freshest write, so staleness is never overestimated.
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
 * Counts the writes to one key that a read missed: those that began after a given time and were acknowledged before the
 * read began.
 *
 * Reads must be queried in the order in which they began. As the queries move forward in time, acknowledged writes are
 * added to a Fenwick tree that is ordered by the writes' start times. A query therefore takes O(log n) time, however
 * stale the read is.
 */
class Overwrites {
  readonly #acknowledged: readonly Operation[];
  readonly #invoked: readonly number[];
  /**
   * With the writes sorted by invocation, element i is the write that was acknowledged first among write i and all
   * later writes.
   */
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

  /**
   * Finds the writes that began after history index `since` and were acknowledged before the given read began. Returns
   * their count (`versions`) and the time from the first of their acknowledgments to the read's invocation (`us`).
   */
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

  /**
   * Returns how many of the first `index` writes, in invocation order, have been inserted into the Fenwick tree. A
   * write is inserted once it has been acknowledged.
   */
  #sum(index: number): number {
    let sum = 0;
    for (let at = index; at > 0; at -= at & -at) sum += this.#tree[at]!;
    return sum;
  }
}

/** Returns the write that a read observed and the writes that had already overwritten it, in invocation order. */
function writesBehind({ read, since }: Staleness, operations: readonly Operation[]): Operation[] {
  return operations.filter(
    (one) =>
      one.key === read.key &&
      one.type === "ok" &&
      writtenText(one) !== undefined &&
      (one.completeEntry === since || (one.invokeEntry > since && one.completeEntry < read.invokeEntry)),
  );
}

export function countSuccessfulReads(operations: readonly Operation[]): number {
  return operations.reduce((count, operation) => (isRead(operation) ? count + 1 : count), 0);
}

function isRead({ f, type }: Operation): boolean {
  return type === "ok" && (f === "read" || f === "get");
}

/** Returns the canonical text of the value that a write or cas stores, or undefined for other operations. */
function writtenText({ f, input }: Operation): string | undefined {
  if (f === "cas") return toCanonicalJson((input as readonly Operation["input"][])[1]!);
  return f === "write" || f === "put" ? toCanonicalJson(input) : undefined;
}

/** The maximum staleness of a read, in versions and in microseconds. An omitted field is unbounded. */
export interface StalenessBound {
  readonly versions?: number;
  readonly us?: number;
}

/**
 * Checks that no read is provably staler than the bound (see `measureStaleness`). Measured ages are lower bounds, so
 * `invalid` is definite, whereas `valid` only means that no read contradicts the bound. If there is no violation but
 * some read's age cannot be determined, the verdict is `unknown`.
 */
export function checkBoundedStaleness(
  operations: readonly Operation[],
  { versions = Infinity, us = Infinity }: StalenessBound,
  initial: Initial = null,
): LevelResult {
  const reads = operations.filter(isRead);
  const isTimed = operations.every(({ invokeUs }) => invokeUs !== undefined);
  if (us !== Infinity && !isTimed)
    return { verdict: "unknown", why: "The history has no invocation and completion times." };
  const all = measureStaleness(operations, initial);
  const age = ({ versions: behind, us: ageUs }: Staleness): number => (us === Infinity ? behind : ageUs);
  const stalest = all
    .filter((one) => one.versions > versions || one.us > us)
    .reduce<Staleness | undefined>(
      (oldest, one) => (oldest === undefined || age(one) > age(oldest) ? one : oldest),
      undefined,
    );
  if (stalest !== undefined) return explainViolation(stalest, operations, isTimed);
  if (all.length < reads.length)
    return {
      verdict: "unknown",
      why: `The age of ${reads.length - all.length} of ${pluralize(reads.length, "read")} is unknown: the value had not been written, or the key is appended to.`,
    };
  return { verdict: "valid", why: "No read provably exceeded the staleness bound." };
}

function explainViolation(
  stalest: Staleness,
  operations: readonly Operation[],
  isTimed: boolean,
): LevelResult {
  const { read, versions, us } = stalest;
  const count = versions === 1 ? "1 newer value" : `${versions} newer values`;
  const since = isTimed ? `, the first of them ${formatDuration(us)} earlier` : "";
  const why = `When ${describeOperation(read)} by ${callerName(read)} began, ${count} had been written and acknowledged${since}.`;
  return { verdict: "invalid", why, witness: toWitness(stalest, operations) };
}

function toWitness(stalest: Staleness, operations: readonly Operation[]): LevelWitness {
  const writes = writesBehind(stalest, operations);
  const last = writes.length;
  const relations = writes.map((write, from) => {
    const kind = write.completeEntry === stalest.since ? "reads from" : "real time";
    return { from, to: last, kind };
  });
  return { operations: [...writes, stalest.read], relations };
}
