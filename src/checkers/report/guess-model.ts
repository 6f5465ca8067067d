import { microOperationsOf, TRANSACTION, type Operation } from "../../history/index.ts";

/** Number of leading operations to sample. A history has only one kind of client, so a prefix is representative. */
const SAMPLE_SIZE = 10_000;

/** Infers the model from the operation names and result types. Returns its name and a one-sentence explanation. */
export function guessModel(operations: readonly Operation[]): {
  readonly name: string;
  readonly why: string;
} {
  const sample = operations.slice(0, SAMPLE_SIZE);
  const names = Array.from(new Set(sample.map(({ f }) => f)));
  const name = names.includes(TRANSACTION)
    ? modelOfTransactions(sample)
    : modelOfObjects(sample, new Set(names));
  const shown = names.length === 0 ? "no operations" : names.slice(0, 6).join(", ");
  return { name, why: `The model was inferred from the operations (${shown}): ${name}.` };
}

function modelOfTransactions(operations: readonly Operation[]): string {
  const steps = operations.flatMap(({ input, output }) => microOperationsOf(output ?? input) ?? []);
  const isList = steps.some(([f, , value]) => f === "append" || (f === "r" && Array.isArray(value)));
  return isList ? "list-append" : "rw-register";
}

/**
 * Maps an operation name to the model that it implies. If two models have the operation, the more common model is used.
 */
const MODEL_BY_OPERATION: Readonly<Record<string, string>> = {
  drain: "unordered-queue",
  enqueue: "queue",
  dequeue: "queue",
  acquire: "mutex",
  lock: "mutex",
  transfer: "bank",
  inc: "counter",
  dec: "counter",
};

function modelOfObjects(operations: readonly Operation[], names: ReadonlySet<string>): string {
  const distinctive = Object.keys(MODEL_BY_OPERATION).find((name) => names.has(name));
  if (distinctive !== undefined) return MODEL_BY_OPERATION[distinctive]!;
  const reads = operations.filter(({ f, type }) => type === "ok" && (f === "read" || f === "get"));
  if (names.has("add")) return reads.some(({ output }) => typeof output === "number") ? "counter" : "set";
  if (names.has("append")) return reads.some(({ output }) => Array.isArray(output)) ? "list-append" : "kv";
  return names.has("cas") ? "cas-register" : "register";
}
