import { BugError } from "../base/index.ts";
import type { HistoryEntry } from "./entry.ts";
import { hasColumns, visitEntry } from "./normalize/transaction-entry.ts";
import type { Value } from "./value.ts";
import { visitValue, type StepVisitor } from "./transaction.ts";

/**
 * A client call: an invocation paired with its completion. A call without a completion has type `info`. Every `info`
 * operation remains open until the end of the history.
 */
export interface Operation {
  /** Index among all operations, in invocation order. */
  readonly index: number;
  readonly process: number;
  readonly processName?: string;
  readonly f: string;
  readonly key?: string;
  readonly type: "ok" | "fail" | "info";
  readonly input: Value;
  /** The value returned to the client, or null unless the type is `ok`. */
  readonly output: Value;
  readonly error?: string;
  /** Index of the `invoke` entry in the history. */
  readonly invokeEntry: number;
  /** Index of the completion entry, which is greater than `invokeEntry`, or -1 if the operation never completed. */
  readonly completeEntry: number;
  readonly invokeUs?: number;
  readonly completeUs?: number;
}

/**
 * Pairs each invocation with its completion. `readHistory` has already validated entries that come from a file.
 *
 * @throws BugError if a completion has no invocation or a process has two open invocations.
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

/** Maps the index of each invocation to the index of its completion, or -1. */
function findCompletions(entries: readonly HistoryEntry[]): Int32Array {
  if (isWithoutClock(entries)) return Int32Array.from(entries, (_, index) => index + entries.length / 2);
  const completions = new Int32Array(entries.length).fill(-1);
  // Maps each process to the index of its open invocation. A completion stores -1 instead of deleting the key, because
  // deleting and reinserting keys would make the Map rehash repeatedly.
  const open = new Map<number, number>();
  for (let index = 0; index < entries.length; index++) {
    const { process, type } = entries[index]!;
    const invoke = open.get(process) ?? -1;
    if (type === "invoke") {
      if (invoke >= 0)
        throw new BugError(`entry ${index}: process ${process} already has an operation in progress`);
      open.set(process, index);
    } else {
      if (invoke < 0) throw new BugError(`entry ${index}: process ${process} has no operation to complete`);
      completions[invoke] = index;
      open.set(process, -1);
    }
  }
  return completions;
}

/**
 * Returns whether the history has the layout that `toEntries` produces for formats without timestamps: all invocations,
 * followed by all completions in the same order. In that layout, a process can have several open invocations.
 */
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
  const isCommonCase = processName === undefined && complete?.error === undefined;
  // Use plain literals for the common case. A spread costs many times more than setting all the fields.
  if (isCommonCase && invokeUs !== undefined && completeUs !== undefined) {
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

/**
 * Returns whether the operation is a `cas` that failed without an error, which means that the register did not hold the
 * expected value.
 */
export function isObservedMismatch(operation: Operation): boolean {
  return operation.type === "fail" && operation.f === "cas" && operation.error === undefined;
}

type OperationHeader = Pick<Operation, "index" | "invokeEntry" | "completeEntry" | "type">;

/**
 * An operation that does not store its input and output. On each access, it reads them from the history entries of its
 * invocation and its completion. See `TransactionEntry`.
 */
class TransactionOperation implements Operation {
  static readonly #input: PropertyDescriptor & ThisType<TransactionOperation> = {
    get(): Value {
      return this.#invoke.value;
    },
    enumerable: true,
    configurable: true,
  };
  static readonly #output: PropertyDescriptor & ThisType<TransactionOperation> = {
    get(): Value {
      return this.type === "ok" ? this.#complete!.value : null;
    },
    enumerable: true,
    configurable: true,
  };

  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly type: Operation["type"];
  readonly invokeEntry: number;
  readonly completeEntry: number;
  declare readonly input: Value;
  declare readonly output: Value;
  declare readonly processName?: string;
  declare readonly key?: string;
  declare readonly error?: string;
  declare readonly invokeUs?: number;
  declare readonly completeUs?: number;
  readonly #invoke: HistoryEntry;
  readonly #complete: HistoryEntry | undefined;

  constructor(header: OperationHeader, invoke: HistoryEntry, complete: HistoryEntry | undefined) {
    this.index = header.index;
    this.process = invoke.process;
    this.f = invoke.f;
    this.type = header.type;
    this.invokeEntry = header.invokeEntry;
    this.completeEntry = header.completeEntry;
    // Calling `defineProperty` twice takes half as long as calling `defineProperties` once.
    Object.defineProperty(this, "input", TransactionOperation.#input);
    Object.defineProperty(this, "output", TransactionOperation.#output);
    this.#invoke = invoke;
    this.#complete = complete;
    if (invoke.processName !== undefined) this.processName = invoke.processName;
    if (invoke.key !== undefined) this.key = invoke.key;
    if (complete?.error !== undefined) this.error = complete.error;
    if (invoke.timeUs !== undefined) this.invokeUs = invoke.timeUs;
    if (complete?.timeUs !== undefined) this.completeUs = complete.timeUs;
  }

  visitSteps(visit: StepVisitor): void {
    visitEntry(this.type === "ok" ? this.#complete! : this.#invoke, visit);
  }
}

/**
 * Visits the steps of a transaction, including read results if it is `ok`. Copies nothing, so prefer it for scanning
 * long histories.
 */
export function visitSteps(operation: Operation, visit: StepVisitor): void {
  if (operation instanceof TransactionOperation) operation.visitSteps(visit);
  else visitValue(operation.type === "ok" ? operation.output : operation.input, visit);
}
