import { err, ok, pushAll, type InputError, type Result } from "../../base/index.ts";
import {
  findModel,
  parseLevelList,
  resolveInitialValue,
  withInitialValue,
  type AnyModel,
  type Family,
  type Initial,
  type StalenessBound,
} from "../index.ts";
import { microOperationsOf, TRANSACTION, type Operation, type Value } from "../../history/index.ts";

/** Serializable options for checking a recorded history. */
export interface HistoryCheckOptions {
  /** Name of the model to check against. Default: inferred from the operations. */
  readonly model?: string;
  /**
   * Comma-separated consistency levels, or `all`. Default: `linearizable`, or `strict-serializable` for transactions.
   */
  readonly level?: string;
  /** Maximum staleness of reads. Setting it adds the `bounded-staleness` level. */
  readonly staleBy?: StalenessBound;
  /**
   * The initial value of every key. To set values per key, pass a record such as `{"x": 1, "*": 0}`, in which `*`
   * stands for all other keys. Default: null.
   */
  readonly initial?: Value;
  /** Formats the option that sets an initial value, for hints. Default: the `--initial` flag. */
  readonly formatInitial?: (value: Value) => string;
  /** Whether values are `[key value]` pairs, as written by `jepsen.independent`. Default: detected from the values. */
  readonly independent?: boolean;
  /** Wall-clock limit in microseconds, after which the verdict is `unknown`. Default: one minute. */
  readonly timeUs?: number;
  /**
   * Maximum number of operations from the start of the history to include in the report for display. By default, no
   * operations are included.
   */
  readonly operations?: number;
}

const DEFAULT_LEVELS: Readonly<Record<Family, string>> = {
  objects: "linearizable",
  transactions: "strict-serializable",
};

/** Returns the errors in the options that do not depend on the history. */
export function validateCheckOptions({ model, level, initial }: HistoryCheckOptions): InputError[] {
  const errors: InputError[] = [];
  const named = model === undefined ? undefined : findModel(model);
  const initialized =
    named?.ok === true && initial !== undefined ? withInitialValue(named.value, initial) : named;
  if (initialized?.ok === false) errors.push(initialized.error);
  const levels = parseLevelList(level, undefined);
  if (!levels.ok) pushAll(errors, levels.error);
  return errors;
}

/** The model and initial state to check a history against. */
export interface Expectation {
  readonly model: AnyModel;
  /** A sentence explaining how the model was inferred. */
  readonly guess?: string;
  /** The initial value of every object, from the options or the file format. */
  readonly initial: Initial | undefined;
}

/** Resolves the specified or inferred model and its initial value. */
export function resolveExpectation(
  { model: name, initial }: HistoryCheckOptions,
  operations: readonly Operation[],
  recorded: Value | undefined,
): Result<Expectation, InputError[]> {
  const guessed = name === undefined ? guessModel(operations) : undefined;
  const model = findModel(name ?? guessed!.name);
  if (!model.ok) return err([model.error]);
  const guess = guessed === undefined ? {} : { guess: guessed.why };
  const given = initial === undefined ? undefined : resolveInitialValue(initial, operations, model.value);
  if (given?.ok === false) return err([given.error]);
  const value = given === undefined ? recorded : given.value;
  const initialized = value === undefined ? model : withInitialValue(model.value, value);
  if (initialized.ok) return ok({ model: initialized.value, ...guess, initial: value });
  return initial === undefined ? ok({ model: model.value, ...guess, initial }) : err([initialized.error]);
}

/** Returns the names of the requested levels, strongest first. */
export function levelsFor(
  { level, staleBy }: HistoryCheckOptions,
  family: Family,
  model: AnyModel,
): Result<readonly string[], InputError[]> {
  if (family === "transactions" && staleBy !== undefined) return err([STALENESS_NOT_APPLICABLE]);
  if (staleBy !== undefined && !isRegisterLike(model)) {
    const problem = `staleness is defined for registers, but the model is ${model.name}`;
    return err([{ ...STALENESS_NOT_APPLICABLE, problem }]);
  }
  return parseLevelList(level ?? DEFAULT_LEVELS[family], family);
}

const STALENESS_NOT_APPLICABLE: InputError = {
  file: "--max-staleness",
  line: 0,
  column: 0,
  problem: "the staleness of reads is measured for single operations only, but this history has transactions",
};

/**
 * Returns whether the model is a register or a string key-value store, in which a read identifies the write that it
 * observed.
 */
export function isRegisterLike({ singleValue, name }: AnyModel): boolean {
  return singleValue !== undefined || name === "kv";
}

/**
 * Number of operations at the start of a history from which the model is inferred. A history has only one kind of
 * client, so its first operations are representative.
 */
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
