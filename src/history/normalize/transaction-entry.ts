import type { EntryType, HistoryEntry, LocatedEntry } from "../entry.ts";
import type { StepColumns } from "../formats/step-columns.ts";
import { TRANSACTION, visitValue, type StepVisitor } from "../transaction.ts";
import type { Value } from "../value.ts";

/** All fields of an entry except its value. */
type Fields = Pick<LocatedEntry, "type" | "process" | "f" | "line" | "column"> & {
  readonly [name in "processName" | "key" | "timeUs" | "error" | "index"]?: LocatedEntry[name] | undefined;
};

/**
 * A transaction entry whose steps are stored compactly in `StepColumns`. `value` is an enumerable own property that
 * decodes the steps on every access.
 */
class TransactionEntry implements LocatedEntry {
  static readonly #value: PropertyDescriptor & ThisType<TransactionEntry> = {
    get(): Value {
      return this.#steps.read(this.#handle);
    },
    enumerable: true,
    configurable: true,
  };

  readonly type: EntryType;
  readonly process: number;
  readonly f: string;
  declare readonly value: Value;
  readonly line: number;
  readonly column: number;
  declare readonly processName?: string;
  declare readonly key?: string;
  declare readonly timeUs?: number;
  declare readonly error?: string;
  declare readonly index?: number;
  readonly #steps: StepColumns;
  readonly #handle: number;

  constructor(entry: Fields, steps: StepColumns, handle: number) {
    this.type = entry.type;
    this.process = entry.process;
    this.f = entry.f;
    Object.defineProperty(this, "value", TransactionEntry.#value);
    this.line = entry.line;
    this.column = entry.column;
    this.#steps = steps;
    this.#handle = handle;
    if (entry.timeUs !== undefined) this.timeUs = entry.timeUs;
    if (entry.processName !== undefined) this.processName = entry.processName;
    if (entry.key !== undefined) this.key = entry.key;
    if (entry.error !== undefined) this.error = entry.error;
    if (entry.index !== undefined) this.index = entry.index;
  }

  visitSteps(visit: StepVisitor): void {
    this.#steps.visit(this.#handle, visit);
  }

  with(changes: Partial<Fields>): TransactionEntry {
    const { type, process, f, line, column, processName, key, timeUs, error, index } = this;
    const fields = { type, process, f, line, column, processName, key, timeUs, error, index, ...changes };
    return new TransactionEntry(fields, this.#steps, this.#handle);
  }
}

/**
 * Moves a transaction entry's reads and writes into the compact storage `steps` if possible. Returns any other entry
 * unchanged.
 *
 * @param storedHandle - The transaction's handle in `steps`, if the parser has already stored it there.
 */
export function storeStepsInColumns(
  entry: LocatedEntry,
  steps: StepColumns,
  storedHandle?: number,
): LocatedEntry {
  const handle = storedHandle ?? (entry.f === TRANSACTION ? steps.add(entry.value) : undefined);
  return handle === undefined ? entry : new TransactionEntry(entry, steps, handle);
}

export function visitEntry(entry: HistoryEntry, visit: StepVisitor): void {
  if (entry instanceof TransactionEntry) entry.visitSteps(visit);
  else visitValue(entry.value, visit);
}

/**
 * Returns whether the entry's transaction steps are stored compactly in `StepColumns`. Each access to such an entry's
 * `value` rebuilds the steps from that storage, so callers should read it only when needed.
 */
export function hasColumns(entry: object | undefined): boolean {
  return entry instanceof TransactionEntry;
}

/** Returns a copy of the entry with a different process or type. The copy shares any steps stored in `StepColumns`. */
export function changeEntry(
  entry: LocatedEntry,
  changes: Partial<Pick<LocatedEntry, "process" | "type">>,
): LocatedEntry {
  return entry instanceof TransactionEntry ? entry.with(changes) : { ...entry, ...changes };
}

export function withoutTime(entry: LocatedEntry): LocatedEntry {
  if (entry instanceof TransactionEntry) return entry.with({ timeUs: undefined });
  const { timeUs: _, ...rest } = entry;
  return rest;
}
