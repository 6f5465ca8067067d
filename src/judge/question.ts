import type { InputError, Result } from "../base/index.ts";
import { err, ok, pushAll } from "../base/index.ts";
import {
  findLevels,
  findModel,
  initialOf,
  startWith,
  type AnyModel,
  type Family,
  type Initial,
  type StalenessBound,
} from "../checkers/index.ts";
import type { Operation, Value } from "../history/index.ts";
import { guessModel } from "./guess-model.ts";

/** A question about a recorded history. Plain data; all may be left out. */
export interface Question {
  /** The name of what the store promises to be; left out, it is guessed from the operations. */
  readonly model?: string;
  /**
   * Names of consistency levels with commas between them, or `all`. Left out: linearizable, and for transactions
   * strict-serializable.
   */
  readonly level?: string;
  /** The greatest age that reads may have; adds the level `bounded-staleness`. */
  readonly staleBy?: StalenessBound;
  /**
   * The value of every object before the first operation; left out, nothing. An object whose names are keys of the history gives each key
   * its own, and `*` is that of the others.
   */
  readonly initial?: Value;
  /** Whether values are pairs `[key value]`, as jepsen.independent writes them; left out, the values show it. */
  readonly independent?: boolean;
  /** Wall time until the verdict is unknown, µs; left out, one minute. */
  readonly timeUs?: number;
  /** The number of operations that the judgement lists at most, from the first on, to draw the history; left out, none. */
  readonly operations?: number;
}

const UNLESS_NAMED: Readonly<Record<Family, string>> = {
  objects: "linearizable",
  transactions: "strict-serializable",
};

/** Mistakes in a question that are mistakes whatever the history holds. */
export function findMistakes({ model, level, initial }: Question): InputError[] {
  const errors: InputError[] = [];
  const named = model === undefined ? undefined : findModel(model);
  const started = named?.ok === true && initial !== undefined ? startWith(named.value, initial) : named;
  if (started?.ok === false) errors.push(started.error);
  const levels = findLevels(level, undefined);
  if (!levels.ok) pushAll(errors, levels.error);
  return errors;
}

/** What a history is held against. */
export interface Expectation {
  readonly model: AnyModel;
  /** One sentence that says how the model was guessed. */
  readonly guess?: string;
  /** The value of every object at first: asked for, or told by the file's format. */
  readonly initial: Initial | undefined;
}

/** The model that was asked for, or the guessed one, with its initial value. */
export function expectationOf(
  { model: name, initial }: Question,
  operations: readonly Operation[],
  recorded: Value | undefined,
): Result<Expectation, InputError[]> {
  const guessed = name === undefined ? guessModel(operations) : undefined;
  const model = findModel(name ?? guessed!.name);
  if (!model.ok) return err([model.error]);
  const guess = guessed === undefined ? {} : { guess: guessed.why };
  const given = initial === undefined ? undefined : initialOf(initial, operations, model.value);
  if (given?.ok === false) return err([given.error]);
  const value = given === undefined ? recorded : given.value;
  const started = value === undefined ? model : startWith(model.value, value);
  if (started.ok) return ok({ model: started.value, ...guess, initial: value });
  return initial === undefined ? ok({ model: model.value, ...guess, initial }) : err([started.error]);
}

/** The names of the levels that were asked for, the strongest first. */
export function levelsFor(
  { level, staleBy }: Question,
  family: Family,
  model: AnyModel,
): Result<readonly string[], InputError[]> {
  if (family === "transactions" && staleBy !== undefined) return err([BOUND_OF_NOTHING]);
  if (staleBy !== undefined && !holdsOneValue(model)) {
    const problem = `staleness is defined for registers, and the model is ${model.name}`;
    return err([{ ...BOUND_OF_NOTHING, problem }]);
  }
  return findLevels(level ?? UNLESS_NAMED[family], family);
}

const BOUND_OF_NOTHING: InputError = {
  file: "--max-staleness",
  line: 0,
  column: 0,
  problem: "the staleness of reads is measured for single operations only, and these are transactions",
};

/** Registers and stores of texts: there a read names the write that it saw. */
export function holdsOneValue({ holding, name }: AnyModel): boolean {
  return holding !== undefined || name === "kv";
}
