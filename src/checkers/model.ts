import type { Operation, Value } from "../history/index.ts";
import type { TransactionStyle } from "./transactions/misfit.ts";

/**
 * A model is a sequential specification: what one copy of the object, asked one thing at a time, would
 * answer. Operations on different keys are independent, so a model describes the object under one key.
 *
 * A model is asked about operations that are `ok` (their answer is known), about a `cas` that is `fail` without
 * an error (it found another value than it expected) and about `info` ones (the answer is not known, and
 * the question is what they do if they take effect now). States are immutable.
 */
export interface Model<State> {
  readonly name: string;
  /** One line for people who choose a model. */
  readonly about: string;
  /** The object's name in a sentence when it has no key: "the register". */
  readonly noun: string;
  /** The names of operations it knows. */
  readonly operations: readonly string[];
  /** Why an operation is not one of this model's, or undefined. Asked before anything else, so that `step` may rely on it. */
  misfit(operation: Operation): Misfit | undefined;
  /** The style of transactions over several such objects; left out when there are none. */
  readonly transactions?: TransactionStyle;

  /** The same history in operations of which each does one thing. Asked before anything else is; doing it twice does nothing more. */
  expand?(operations: readonly Operation[]): readonly Operation[];
  readonly init: State;
  /** The same model over objects that hold `value` at first. Left out where an object always begins empty. */
  startingWith?(value: Value): Model<State>;
  /** Returns the accepted forms if `value` cannot be an initial value. Default: every value can. */
  rejectInitial?(value: Value): readonly string[] | undefined;
  /**
   * The names that an operation mentions, for an object with named parts such as registers or accounts. `startingWith`
   * then also takes an object with a value for each name.
   */
  partsOf?(operation: Operation): readonly string[];
  /** The model of the object under one key, where not all hold the same at first. Left out: this one is that of every object. */
  under?(key: string | undefined): Model<State>;
  /** The state after the operation took effect, or undefined when it cannot take effect (with this answer) here. */
  step(state: State, operation: Operation): State | undefined;
  /** Law: equal states have equal keys, different states different ones. */
  key(state: State): string;
  /** The state as people read it. */
  describe(state: State): string;
  /**
   * What is wrong with an answer whatever the order was, as the rest of a sentence that begins with the operation; undefined where only
   * the order is. `operations` are all on its key.
   */
  blame?(operation: Operation, operations: readonly Operation[]): string | undefined;
  /** True when the operation leaves every state in which it can take effect as it was. */
  isObserver(operation: Operation): boolean;

  /**
   * Of objects whose state is a text that can be seen: what levels weaker than linearizability, which ask who read from
   * whom, need to know. Without it they cannot be judged, unless a stronger level holds. `init` is the text at first.
   */
  readonly texts?: TextAccess;
  /** Of a set that only grows and is read as a whole: is the operation a read? Others add. Then every level can be judged. */
  isSetRead?(operation: Operation): boolean;

  /** Of a counter: how much the operation adds; undefined for a read. */
  amountOf?(operation: Operation): number | undefined;
  /** The same model over objects as these operations show them to have been at first, where they begin with something nobody named. */
  learn?(operations: readonly Operation[]): Model<State>;
  /** Of a queue the text of the element that an operation puts in or takes out: all operations on one can be left out together. */
  elementOf?(operation: Operation): string;

  /**
   * For speed; none of these may change a verdict.
   *
   * `narrow` answers a model with the same verdict on exactly these operations and fewer states: those that no
   * operation can tell apart are made one.
   */
  narrow?(operations: readonly Operation[]): Model<unknown>;
  /**
   * A quick decision, where the model has one for these operations (all of one key, in any state of completion):
   * is what stands in the first `entries` entries of the history linearizable? Undefined when that must be searched for.
   */
  decide?(operations: readonly Operation[]): ((entries: number) => boolean | undefined) | undefined;
  /** The test by which unknown operations that can never help to explain what others saw are left out. */
  findUseful?(operations: readonly Operation[]): (info: Operation) => boolean;
  /** Equal for operations that step alike from every state. Left out: name, type, input and output. */
  action?(operation: Operation): string;
  /** True when the state after the operation does not depend on the one before. */
  overwrites?(operation: Operation): boolean;
  /** False only when no row of operations that do not overwrite leads from `state` to what `observer` saw. */
  canLeadTo?(state: State, observer: Operation): boolean;
  /** For an object that holds one value at a time: what it holds, what must be held for an operation, what one leaves. */
  readonly holding?: {
    held(state: State): string;
    needs(operation: Operation): string | undefined;
    leaves(operation: Operation): string | undefined;
  };
}

/** The texts that operations read and write, for an object that is one text. Asked about `ok` operations and unknown ones. */
export interface TextAccess {
  /** The text that the operation found; undefined for one that only writes. */
  seen(operation: Operation): string | undefined;
  /** The text that it writes, in place of what there was or after it; undefined for one that only reads. */
  written(operation: Operation): string | undefined;
  appends(operation: Operation): boolean;
}

/** A model whose states nobody outside it looks into. */
export type AnyModel = Model<unknown>;

/** The value of an operation that has the wrong form, and the accepted forms. */
export interface Misfit {
  readonly part: "f" | "input" | "output";
  readonly problem: string;
  readonly accepted: readonly string[];
  /** The part of that value which is wrong; left out, all of it. */
  readonly found?: Value;
}
