import type { InputError, Result } from "../../base/index.ts";
import { err, ok, pushAll } from "../../base/index.ts";
import {
  parseLevelList,
  findModel,
  resolveInitialValue,
  withInitialValue,
  type AnyModel,
  type Family,
  type Initial,
  type StalenessBound,
} from "../index.ts";
import type { Operation, Value } from "../../history/index.ts";
import { guessModel } from "./guess-model.ts";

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
   * The initial value of every object. An object whose property names are keys of the history sets a value per key,
   * with `*` for all other keys. Default: null.
   */
  readonly initial?: Value;
  /** Whether values are `[key value]` pairs, as written by `jepsen.independent`. Default: detected from the values. */
  readonly independent?: boolean;
  /** Wall-clock limit in microseconds, after which the verdict is `unknown`. Default: one minute. */
  readonly timeUs?: number;
  /** Maximum number of leading operations to include in the report for display. Default: none. */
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
