import { addHistogram, createHistogram, recordValue, type Histogram } from "../base/index.ts";
import type { RecordedEntry } from "../runtime/index.ts";
import { hasDefiniteResult } from "../history/index.ts";

/** Operation counts by outcome, as plain data. `started - ok - fail - info` operations are still in flight. */
export interface OperationCounts {
  started: number;
  ok: number;
  fail: number;
  info: number;
  /**
   * A histogram of the latencies, in µs, of the operations that have a definite result. These are the `ok` operations
   * and the compare-and-sets whose comparison failed.
   */
  latency: Histogram;
}

/** Counts by operation name, such as `read` or `write`. */
export type CountsByKind = Map<string, OperationCounts>;

type Entry = Pick<RecordedEntry, "type" | "f" | "error">;

function createCounts(): OperationCounts {
  return { started: 0, ok: 0, fail: 0, info: 0, latency: createHistogram() };
}

/** Counts a history entry. `latencyUs` is the time since the invocation, or 0 for the invocation itself. */
export function countEntry(counts: CountsByKind, entry: Entry, latencyUs: number): void {
  const { type, f } = entry;
  let kind = counts.get(f);
  if (kind === undefined) counts.set(f, (kind = createCounts()));
  if (type === "invoke") kind.started++;
  else if (type === "ok") kind.ok++;
  else if (type === "fail") kind.fail++;
  else kind.info++;
  if (hasDefiniteResult(entry)) recordValue(kind.latency, latencyUs);
}

/** Returns the counts for the operation `f`, or the total over all operations if `f` is omitted. */
export function sumCounts(counts: ReadonlyMap<string, OperationCounts>, f?: string): OperationCounts {
  const sum = createCounts();
  for (const [kind, one] of counts) if (f === undefined || kind === f) addTo(sum, one);
  return sum;
}

function addTo(sum: OperationCounts, one: OperationCounts): void {
  sum.started += one.started;
  sum.ok += one.ok;
  sum.fail += one.fail;
  sum.info += one.info;
  addHistogram(sum.latency, one.latency);
}
