import type { HistoryEntry } from "./entry.ts";
import type { Operation } from "./operation.ts";
import type { StepVisitor } from "./transaction.ts";
import { visitEntry } from "./normalize/transaction-entry.ts";
import type { Value } from "./value.ts";

type OperationHeader = Pick<Operation, "index" | "invokeEntry" | "completeEntry" | "type">;

/** An operation that reads its input and output lazily from its entries. See `TransactionEntry`. */
export class TransactionOperation implements Operation {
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
    // Two calls are twice as fast as one `defineProperties` call.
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
