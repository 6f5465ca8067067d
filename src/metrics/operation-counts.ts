import { addHistogram, createHistogram, recordValue, type Histogram } from "../base/index.ts";
import type { RecordedEntry } from "../runtime/index.ts";
import { isAnswer } from "../history/index.ts";

/** Operations by outcome: `ok + fail + info ≤ begun`, and what is missing is still under way. Plain data. */
export interface OperationCounts {
  begun: number;
  ok: number;
  fail: number;
  info: number;
  /** Latencies of the operations that got a response, µs: `ok`, or a cas that found another value. */
  latency: Histogram;
}

/** By the operation's name: `read`, `write`, … */
export type CountsByKind = Map<string, OperationCounts>;

type Entry = Pick<RecordedEntry, "type" | "f" | "error">;

function createCounts(): OperationCounts {
  return { begun: 0, ok: 0, fail: 0, info: 0, latency: createHistogram() };
}

/** Counts an entry of a history; `latencyUs` since its invocation, 0 for an invocation itself. */
export function countEntry(counts: CountsByKind, entry: Entry, latencyUs: number): void {
  const { type, f } = entry;
  let kind = counts.get(f);
  if (kind === undefined) counts.set(f, (kind = createCounts()));
  if (type === "invoke") kind.begun++;
  else if (type === "ok") kind.ok++;
  else if (type === "fail") kind.fail++;
  else kind.info++;
  if (isAnswer(entry)) recordValue(kind.latency, latencyUs);
}

/** The operations of one kind, or of all kinds together. */
export function sumCounts(counts: ReadonlyMap<string, OperationCounts>, f?: string): OperationCounts {
  const sum = createCounts();
  for (const [kind, one] of counts) if (f === undefined || kind === f) addTo(sum, one);
  return sum;
}

/** Adds all that `from` holds to `to`, kind by kind. */
export function addCounts(to: CountsByKind, from: ReadonlyMap<string, OperationCounts>): void {
  for (const [kind, counts] of from) {
    const known = to.get(kind) ?? createCounts();
    addTo(known, counts);
    to.set(kind, known);
  }
}

function addTo(sum: OperationCounts, one: OperationCounts): void {
  sum.begun += one.begun;
  sum.ok += one.ok;
  sum.fail += one.fail;
  sum.info += one.info;
  addHistogram(sum.latency, one.latency);
}
