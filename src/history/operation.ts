import { BugError } from "../base/index.ts";
import type { HistoryEntry } from "./entry.ts";
import { hasColumns } from "./normalize/transaction-entry.ts";
import { TransactionOperation } from "./transaction-operation.ts";
import type { Value } from "./value.ts";

/**
 * One client call: its invocation joined with its completion. A call whose completion never came is `info`,
 * as is one that completed as `info`: both are open to the end of the history.
 */
export interface Operation {
  /** Its place among the operations, in order of invocation. */
  readonly index: number;
  readonly process: number;
  readonly processName?: string;
  readonly f: string;
  readonly key?: string;
  readonly type: "ok" | "fail" | "info";
  readonly input: Value;
  /** The answer to the client; null unless `ok`. */
  readonly output: Value;
  readonly error?: string;
  /** Index of the `invoke` entry in the history. */
  readonly invokeEntry: number;
  /** Index of the completing entry, `invokeEntry < completeEntry`; −1 when the history ends before it. */
  readonly completeEntry: number;
  readonly invokeUs?: number;
  readonly completeUs?: number;
}

/**
 * Joins every invocation with its completion. Entries that come from a file have been checked by
 * `readHistory`; a completion without an invocation, or a second invocation, is a bug here and throws.
 */
export function toOperations(entries: readonly HistoryEntry[]): Operation[] {
  if (entries.length === 0) return [];
  const completions = findCompletions(entries);
  const operations: Operation[] = [];
  for (let index = 0; index < entries.length; index++) {
    if (entries[index]!.type !== "invoke") continue;
    const complete = completions[index]!;
    operations.push(join(operations.length, entries, index, complete));
  }
  return operations;
}

/** For the index of each invocation the index of its completion, or −1. */
function findCompletions(entries: readonly HistoryEntry[]): Int32Array {
  if (isWithoutClock(entries)) return Int32Array.from(entries, (_, index) => index + entries.length / 2);
  const completions = new Int32Array(entries.length).fill(-1);
  // The open invocation of each process, or −1: a Map whose entries come and go would be copied again and again.
  const open = new Map<number, number>();
  for (let index = 0; index < entries.length; index++) {
    const { process, type } = entries[index]!;
    const invoke = open.get(process) ?? -1;
    if (type === "invoke") {
      if (invoke >= 0)
        throw new BugError(`process ${process} invokes again in entry ${index} before it completed`);
      open.set(process, index);
    } else {
      if (invoke < 0) throw new BugError(`entry ${index} completes what process ${process} has not invoked`);
      completions[invoke] = index;
      open.set(process, -1);
    }
  }
  return completions;
}

/** All invocations, then all completions in the same order: see `toEntries` in sessions/session-history.ts. */
function isWithoutClock(entries: readonly HistoryEntry[]): boolean {
  const half = entries.length / 2;
  for (let index = 0; index < half; index++) {
    const complete = entries[half + index];
    if (entries[index]!.type !== "invoke" || complete === undefined || complete.type === "invoke")
      return false;
    if (entries[index]!.process !== complete.process) return false;
  }
  return true;
}

function join(
  index: number,
  entries: readonly HistoryEntry[],
  invokeEntry: number,
  completeEntry: number,
): Operation {
  const invoke = entries[invokeEntry]!;
  const complete = completeEntry < 0 ? undefined : entries[completeEntry]!;
  const type = complete === undefined || complete.type === "invoke" ? "info" : complete.type;
  if (hasColumns(invoke) || hasColumns(complete))
    return new TransactionOperation({ index, invokeEntry, completeEntry, type }, invoke, complete);
  const output = type === "ok" ? complete!.value : null;
  const { process, processName, f, key, value: input, timeUs: invokeUs } = invoke;
  const completeUs = complete?.timeUs;
  const isUsual = processName === undefined && complete?.error === undefined;
  // Written out for the usual operation: a spread costs many times as much as all fields together.
  if (isUsual && invokeUs !== undefined && completeUs !== undefined) {
    return key === undefined
      ? { index, process, f, type, input, output, invokeEntry, completeEntry, invokeUs, completeUs }
      : { index, process, f, key, type, input, output, invokeEntry, completeEntry, invokeUs, completeUs };
  }
  return {
    index,
    process: invoke.process,
    ...(invoke.processName === undefined ? {} : { processName: invoke.processName }),
    f: invoke.f,
    ...(invoke.key === undefined ? {} : { key: invoke.key }),
    type,
    input: invoke.value,
    output,
    ...(complete?.error === undefined ? {} : { error: complete.error }),
    invokeEntry,
    completeEntry,
    ...(invoke.timeUs === undefined ? {} : { invokeUs: invoke.timeUs }),
    ...(complete?.timeUs === undefined ? {} : { completeUs: complete.timeUs }),
  };
}

/** A `cas` that failed without an error: the client was told that the register did not hold what it expected. */
export function isObservedMismatch(operation: Operation): boolean {
  return operation.type === "fail" && operation.f === "cas" && operation.error === undefined;
}
