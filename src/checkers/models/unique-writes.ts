import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import type { ModelMismatch } from "../model.ts";

type ValueId = string | number;

interface Accessors {
  isRead(operation: Operation): boolean;
  isWrite(operation: Operation): boolean;
  /** Returns a Map key that is equal for equal values. */
  idOf(value: Value): ValueId;
}

const NEVER = Infinity;

/**
 * Decides linearizability of a register in O(n log n) time, provided that each value is written at most once and the
 * initial value is never written. Each read then identifies the write that it observed (Gibbons & Korach 1997, §4).
 *
 * A write and the reads of its value form a cluster, which is contiguous in any linearization. Each cluster has a time
 * interval, called its zone:
 *
 * - Forward zone: one of its operations completed before another was invoked. The register must hold the value from the
 *   earliest completion to the latest invocation.
 * - Backward zone: all of its operations overlap. They can take effect together at any instant of the overlap.
 *
 * A linearization exists if and only if:
 *
 * - every read's write was invoked before the read completed,
 * - no two forward zones overlap, and
 * - no backward zone lies within a forward zone.
 *
 * The initial value counts as a write that completed before the history began. An indeterminate write counts as never
 * completing.
 *
 * Returns a function that checks the first `entries` entries of the history. A write that fails after that point counts
 * as indeterminate. Returns undefined instead if the history has operations other than reads and writes, or if a value
 * is written twice.
 */
export function decideUniqueWrites(
  operations: readonly Operation[],
  initial: ValueId,
  accessors: Accessors,
): ((entries: number) => boolean) | undefined {
  const clusters = toClusters(operations, initial, accessors);
  return clusters === undefined ? undefined : (entries) => isLinearizable(clusters, entries);
}

/**
 * Parallel arrays indexed by read or by cluster (a write and the reads of its value). Cluster 0 is the initial value.
 */
interface Clusters {
  readonly count: number;
  /**
   * For each successful read: the ID of the value that it returned, and the indexes of its invocation and completion in
   * the history. The ID is also the index of that value's write in the arrays below.
   */
  readonly readOf: readonly number[];
  readonly readInvoked: readonly number[];
  readonly readCompleted: readonly number[];
  /**
   * For each value ID, the history indexes at which the write of that value was invoked, succeeded, and failed. `NEVER`
   * means that the event did not occur.
   */
  readonly writeInvoked: Float64Array;
  readonly writeCompleted: Float64Array;
  readonly writeFailed: Float64Array;
}

function toClusters(
  operations: readonly Operation[],
  initial: ValueId,
  accessors: Accessors,
): Clusters | undefined {
  const numbers = new Map([[initial, 0]]);
  const numberOf = (id: ValueId): number => {
    const known = numbers.get(id);
    if (known !== undefined) return known;
    numbers.set(id, numbers.size);
    return numbers.size - 1;
  };
  const reads: Operation[] = [];
  const writes: Operation[] = [];
  for (const operation of operations) {
    if (accessors.isWrite(operation)) writes.push(operation);
    else if (!accessors.isRead(operation)) return undefined;
    else if (operation.type === "ok") reads.push(operation);
  }
  const written = writes.map((write) => numberOf(accessors.idOf(write.input)));
  const readOf = reads.map((read) => numberOf(accessors.idOf(read.output)));
  const clusters = emptyClusters(numbers.size, reads, readOf);
  for (let index = 0; index < writes.length; index++) {
    const cluster = written[index]!;
    if (clusters.writeInvoked[cluster] !== NEVER) return undefined;
    const write = writes[index]!;
    clusters.writeInvoked[cluster] = write.invokeEntry;
    if (write.type === "ok") clusters.writeCompleted[cluster] = write.completeEntry;
    if (write.type === "fail") clusters.writeFailed[cluster] = write.completeEntry;
  }
  return clusters;
}

function emptyClusters(count: number, reads: readonly Operation[], readOf: readonly number[]): Clusters {
  const clusters = {
    count,
    readOf,
    readInvoked: reads.map((read) => read.invokeEntry),
    readCompleted: reads.map((read) => read.completeEntry),
    writeInvoked: new Float64Array(count).fill(NEVER),
    writeCompleted: new Float64Array(count).fill(NEVER),
    writeFailed: new Float64Array(count).fill(NEVER),
  };
  clusters.writeInvoked[0] = -2;
  clusters.writeCompleted[0] = -1;
  return clusters;
}

function isLinearizable(clusters: Clusters, entries: number): boolean {
  const { count, readOf, readInvoked, readCompleted, writeInvoked, writeCompleted, writeFailed } = clusters;
  const latestInvoked = writeInvoked.slice();
  const earliestCompleted = writeCompleted.map((completed) => (completed < entries ? completed : NEVER));
  for (let index = 0; index < readOf.length; index++) {
    const completed = readCompleted[index]!;
    if (completed >= entries) continue;
    const cluster = readOf[index]!;
    if (completed < writeInvoked[cluster]! || writeFailed[cluster]! < entries) return false;
    if (completed < earliestCompleted[cluster]!) earliestCompleted[cluster] = completed;
    if (readInvoked[index]! > latestInvoked[cluster]!) latestInvoked[cluster] = readInvoked[index]!;
  }
  const existing = (cluster: number): boolean =>
    writeInvoked[cluster]! < entries && writeFailed[cluster]! >= entries;
  return zonesFit(
    byStart(count, existing, latestInvoked, earliestCompleted),
    latestInvoked,
    earliestCompleted,
  );
}

/**
 * Returns the IDs of the register's values in chronological order. A value's time is the earlier of its entries in
 * `latestInvoked` and `earliestCompleted`, which summarize the value's write and reads.
 *
 * To allow a plain numeric sort, each time and ID are packed into one number, `time * count + ID`. Times are integer
 * history indexes, so the packing is exact.
 */
function byStart(
  count: number,
  exists: (cluster: number) => boolean,
  latestInvoked: Float64Array,
  earliestCompleted: Float64Array,
): Float64Array {
  const keys = new Float64Array(count);
  let length = 0;
  for (let cluster = 0; cluster < count; cluster++) {
    if (!exists(cluster)) continue;
    keys[length++] = Math.min(latestInvoked[cluster]!, earliestCompleted[cluster]!) * count + cluster;
  }
  const sorted = keys.subarray(0, length).sort();
  return sorted.map((key) => key - Math.floor(key / count) * count);
}

function zonesFit(
  order: Float64Array,
  latestInvoked: Float64Array,
  earliestCompleted: Float64Array,
): boolean {
  let forwardEnd = -Infinity;
  for (const cluster of order) {
    const invoked = latestInvoked[cluster]!;
    const completed = earliestCompleted[cluster]!;
    if (completed < invoked) {
      if (completed < forwardEnd) return false;
      forwardEnd = invoked;
    } else if (completed < forwardEnd) {
      return false;
    }
  }
  return true;
}

/**
 * Detects common errors in how a register or key-value operation was recorded:
 *
 * - A read whose input is set and differs from its result. The input is usually a key in the wrong field. An input that
 *   equals the result is accepted, because some recorders copy the result into the invocation.
 * - A write that has a result but no input. The result could be either the value written or the value replaced.
 * - A cas whose input is not a pair.
 */
export function findMisplacedValue(
  { f, type, input, output }: Operation,
  kind: { readonly isRead: boolean; readonly isWrite: boolean },
): ModelMismatch | undefined {
  if (type === "ok" && kind.isRead && input !== null && toCanonicalJson(input) !== toCanonicalJson(output))
    return {
      part: "input",
      problem: `a ${f} takes no value (use \`key\` to name the object), so its input must be null`,
      accepted: ["null"],
    };
  if (type === "ok" && kind.isWrite && input === null && output !== null)
    return {
      part: "output",
      problem: `the written value belongs in the invocation; this ${f} was invoked without a value, so its completion value must be null`,
      accepted: ["the written value in the invocation", "null"],
    };
  if (f !== "cas" || (Array.isArray(input) && input.length === 2)) return undefined;
  return {
    part: "input",
    problem: "the value of a cas must be an [expected, new] pair",
    accepted: ["[expected, new]"],
  };
}
