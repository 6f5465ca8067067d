import { countLeading } from "../../base/index.ts";
import type { Operation, Value } from "../../history/index.ts";
import type { Model } from "../model.ts";

/**
 * Tells `narrowToPrefixes` how to interpret the operations on an object that supports appends: which ones read, which
 * ones overwrite, and how to represent their values as strings.
 */
interface Appendable {
  /** The initial string. Default: empty. */
  readonly initial?: string;
  isObserver(operation: Operation): boolean;
  overwrites(operation: Operation): boolean;
  /**
   * `seen` encodes a read's result as a string, and `written` encodes a write's input. The strings let the search test
   * whether the writes so far form a prefix of what a read returned.
   *
   * The two encodings must agree. For example, if a read follows a put of `a` and an append of `b`, then `seen(result)`
   * must equal `written(a) + written(b)`.
   */
  seen(output: Value): string;
  written(input: Value): string;
}

/**
 * The current string value of an object, stored as three integers instead of as text.
 *
 * The integers refer to the sorted list of all strings that reads returned. For example, if that list is ["ab", "ac",
 * "b"], the value "a" is {low: 0, high: 2, length: 1}:
 * - [low, high) is the range of list entries that start with the value, here "ab" and "ac".
 * - `length` is the length of the value.
 *
 * If no entry starts with the value, as with "x", the range is empty. No read can match such a value until it is
 * overwritten, so the search treats all such values as one state.
 */
interface Prefix {
  readonly low: number;
  readonly high: number;
  readonly length: number;
}

const DEAD_STATE: Prefix = { low: 0, high: 0, length: 0 };

/**
 * Returns a faster version of `model` that gives the same verdict for `operations`. The faster model has fewer states:
 * it tracks the object's value only while that value is a prefix of some read's result, and it merges all other values
 * into one state.
 */
export function narrowToPrefixes<State>(
  model: Model<State>,
  operations: readonly Operation[],
  appendable: Appendable,
): Model<unknown> {
  const seen = operations.filter(appendable.isObserver).map((operation) => appendable.seen(operation.output));
  const texts = [...new Set(seen)].sort(compareText);
  const textIndexes = new Map(texts.map((text, textIndex) => [text, textIndex]));
  const observerIndexes = new Map(
    operations
      .filter(appendable.isObserver)
      .map((operation, index) => [operation, textIndexes.get(seen[index]!)!]),
  );
  const empty: Prefix = texts.length === 0 ? DEAD_STATE : { low: 0, high: texts.length, length: 0 };

  const narrowed: Model<Prefix> = {
    ...(model as unknown as Model<Prefix>),
    init: extend(texts, empty, appendable.initial ?? ""),
    step(state, operation) {
      const textIndex = observerIndexes.get(operation);
      if (textIndex !== undefined)
        return state.low === textIndex && isWhole(texts, state) ? state : undefined;
      return extend(
        texts,
        appendable.overwrites(operation) ? empty : state,
        appendable.written(operation.input),
      );
    },
    key: (state) => (state.low === state.high ? "lost" : `${state.low}:${state.length}`),
    canLeadTo(state, observer) {
      const textIndex = observerIndexes.get(observer)!;
      return state.low <= textIndex && textIndex < state.high;
    },
  };
  return narrowed;
}

/** Compares by UTF-16 code unit, which is consistent across engines. */
function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function isWhole(texts: readonly string[], state: Prefix): boolean {
  return state.low < state.high && texts[state.low]!.length === state.length;
}

/**
 * Returns the state after appending `text`.
 *
 * `texts` is the sorted list of all strings that reads returned. A state is the range of those strings that start with
 * the object's current value. For example, with ["ab", "ac", "b"], the value "a" covers "ab" and "ac". Appending "c"
 * narrows the range to "ac".
 */
function extend(texts: readonly string[], state: Prefix, text: string): Prefix {
  const { low, high, length } = state;
  const end = length + text.length;
  const first = firstWhere(low, high, (index) => texts[index]!.slice(length, end) >= text);
  const last = firstWhere(first, high, (index) => texts[index]!.slice(length, end) > text);
  return first === last ? DEAD_STATE : { low: first, high: last, length: end };
}

/** Returns the first index in [low, high) for which a monotonic predicate holds, or `high`. */
function firstWhere(low: number, high: number, holds: (index: number) => boolean): number {
  return low + countLeading(high - low, (offset) => !holds(low + offset));
}
