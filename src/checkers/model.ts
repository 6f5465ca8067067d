import type { Operation, Value } from "../history/index.ts";
import type { TransactionStyle } from "./transactions/steps.ts";

/**
 * A sequential specification: the results that a single copy of an object returns when it executes one operation at a
 * time. Operations on different keys are independent, so a model describes the object at one key. States are immutable.
 *
 * A model receives three kinds of operations:
 *
 * - An `ok` operation, whose result is known.
 * - A `cas` that is `fail` without an error, which found a value other than the expected one.
 * - An `info` operation, whose result is unknown. The model computes the effect of executing it now.
 */
export interface Model<State> {
  readonly name: string;
  /** A one-line description for users choosing a model. */
  readonly description: string;
  /** The name used in messages for an object without a key, such as "the register". */
  readonly noun: string;
  /** The names of the supported operations. */
  readonly operations: readonly string[];
  /**
   * Returns why an operation is invalid for this model, or undefined if it is valid. Called first, so `step` can assume
   * valid input.
   */
  validate(operation: Operation): ModelMismatch | undefined;
  /**
   * Whether the writes in a multi-object transaction append to lists or replace register values. Omitted if the model
   * has no such transactions.
   */
  readonly transactions?: TransactionStyle;

  /** Splits compound operations into primitive ones. Called before the history is checked. Must be idempotent. */
  expand?(operations: readonly Operation[]): readonly Operation[];
  readonly init: State;
  /** Returns the same model with `value` as the initial value. Omitted if objects always start empty. */
  startingWith?(value: Value): Model<State>;
  /**
   * Validates an initial value. Returns the accepted forms if `value` is invalid, or undefined if it is valid. Default:
   * every value is valid.
   */
  rejectInitial?(value: Value): readonly string[] | undefined;
  /**
   * Returns the names of the parts that an operation accesses, for objects with named parts such as registers or
   * accounts. If this is defined, `startingWith` also accepts an object with a value for each name.
   */
  partsOf?(operation: Operation): readonly string[];
  /** Returns the model for one key when initial values differ by key. Default: this model applies to every key. */
  forKey?(key: string | undefined): Model<State>;
  /**
   * Returns the state after the operation, or undefined if the operation cannot produce its recorded result in `state`.
   */
  step(state: State, operation: Operation): State | undefined;
  /** Returns a canonical key. Two states must have equal keys if and only if they are equal. */
  key(state: State): string;
  /** Formats a state for display. */
  describe(state: State): string;
  /**
   * Describes a result that is wrong in every order, such as a set element that was never added. The text continues a
   * sentence whose subject is the operation. Returns undefined if the problem depends on the order. `operations`
   * contains all operations on the same key.
   */
  blame?(operation: Operation, operations: readonly Operation[]): string | undefined;
  /** Returns whether the operation never changes the state. */
  isObserver(operation: Operation): boolean;

  /**
   * Functions that extract the string that an operation read or wrote. Checkers for consistency levels weaker than
   * linearizability use the strings to match each read to the writes that it observed.
   *
   * Define this member only if the model's state is a single string, initially `init`, and a read returns that whole
   * string. If the member is omitted, the weaker levels must be decided by a search or inferred from a stronger level
   * that holds.
   */
  readonly texts?: TextAccess;
  /**
   * Returns true for a read of the whole set and false for an add. Only models of grow-only sets define this method.
   *
   * Such models use a dedicated checker. A read's result shows exactly which adds it observed, so that checker can
   * decide every single-object consistency level.
   */
  isSetRead?(operation: Operation): boolean;

  /** Returns the amount that an operation adds to a counter, or undefined for a read. */
  amountOf?(operation: Operation): number | undefined;
  /**
   * Returns the same model with an initial state inferred from the operations, for objects whose initial value was not
   * specified.
   */
  inferInitial?(operations: readonly Operation[]): Model<State>;
  /**
   * Returns the text of the element that a queue operation enqueues or dequeues. When a witness is minimized, all
   * operations on one element are removed together.
   */
  elementOf?(operation: Operation): string;

  /**
   * Returns a simplified model that has fewer states and is therefore faster to search. For example, a register can
   * treat all values that are never read as a single state. The simplified model is valid only for checking the given
   * operations.
   *
   * This member and those below are optimizations. They must not change any verdict.
   */
  narrow?(operations: readonly Operation[]): Model<unknown>;
  /**
   * Returns a fast decision procedure for the operations on one key, if the model has one. The procedure returns
   * whether the first `entries` entries of the history are linearizable. It may return undefined, in which case a
   * search is required.
   */
  decide?(operations: readonly Operation[]): ((entries: number) => boolean | undefined) | undefined;
  /**
   * Returns a filter for indeterminate operations. The filter returns false for an operation that cannot help explain
   * any observed result, so that the search can ignore it.
   */
  findUseful?(operations: readonly Operation[]): (info: Operation) => boolean;
  /**
   * Returns a key that is equal only for operations with the same effect in every state. Default: the name, type, input
   * and output.
   */
  action?(operation: Operation): string;
  /** Returns whether the resulting state is independent of the previous state. */
  overwrites?(operation: Operation): boolean;
  /**
   * Tests whether operations that do not overwrite the state (such as appends) can turn `state` into the state that
   * `observer` read. Must return true if they can. Returning true when unsure is safe, because the search only prunes
   * on false.
   */
  canLeadTo?(state: State, observer: Operation): boolean;
  /**
   * Accessors for an object that holds one value at a time, such as a register:
   *
   * - `held` returns the value that the object holds in a state.
   * - `needs` returns the value that a read returned or a successful cas expected.
   * - `leaves` returns the value that an operation writes.
   */
  readonly singleValue?: {
    held(state: State): string;
    needs(operation: Operation): string | undefined;
    leaves(operation: Operation): string | undefined;
  };
}

/**
 * Accessors for the strings that operations read and write, for an object whose state is one string. Called for `ok`
 * and indeterminate operations.
 */
export interface TextAccess {
  /**
   * Returns the object's value as the operation saw it: the result of a read, or the expected value of a cas. Returns
   * undefined if the operation only writes.
   */
  seen(operation: Operation): string | undefined;
  /** Returns the string that the operation stores or appends, or undefined if it only reads. */
  written(operation: Operation): string | undefined;
  appends(operation: Operation): boolean;
}

/** A model with an opaque state type. */
export type AnyModel = Model<unknown>;

/** A malformed part of an operation, with the accepted forms. */
export interface ModelMismatch {
  readonly part: "f" | "input" | "output";
  readonly problem: string;
  readonly accepted: readonly string[];
  /**
   * The malformed element of the operation's input or output, such as one non-integer balance in a list. Default: the
   * whole field named by `part`.
   */
  readonly found?: Value;
}
