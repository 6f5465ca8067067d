import { countLeading } from "../../base/index.ts";
import type { Operation, Value } from "../../history/index.ts";
import type { Model } from "../model.ts";

/** Accessors for an appendable object, with values encoded as strings that can be compared by prefix. */
interface Appendable {
  /** The initial string. Default: empty. */
  readonly initial?: string;
  isObserver(operation: Operation): boolean;
  overwrites(operation: Operation): boolean;
  /**
   * Encodes a value that a read returned. `written` encodes a value that a write stores or appends. Appending a value
   * must correspond to appending its encoding.
   */
  seen(output: Value): string;
  written(input: Value): string;
}

/**
 * The state of an append-only object, represented by the read results that start with it. In the sorted list of all
 * read results, these occupy the index range [low, high). The state is their first `length` characters.
 *
 * An empty range represents every state that is not a prefix of any read result. No append can turn such a state into a
 * read result, so reads cannot distinguish these states, and only an overwrite can leave them. The states are therefore
 * the positions in the trie of read results plus one dead state. Each takes three integers instead of the full string.
 */
interface Prefix {
  readonly low: number;
  readonly high: number;
  readonly length: number;
}

const DEAD_STATE: Prefix = { low: 0, high: 0, length: 0 };

/**
 * Returns a model that is equivalent to `model` on these operations and whose states are prefixes of the values that
 * reads returned.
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

/** Returns the state after appending `text`, by narrowing the range to the read results that continue with `text`. */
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
