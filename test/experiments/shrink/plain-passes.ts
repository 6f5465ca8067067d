import { shrinkList, type Pass } from "../../../src/experiments/shrink/shrink.ts";

/** A number or an arbitrarily nested list of numbers. */
export type Plain = number | readonly Plain[];

/**
 * Shrink passes for values of unknown meaning. Numbers may be list indexes, so one pass removes an item and decrements
 * all greater numbers. Equal numbers may have to stay equal, so another pass lowers them together.
 */
export const plainPasses: readonly Pass<Plain>[] = [
  (value) => withLists(value, shrinkList),
  withoutIndex,
  (value) => withNumbers(value, shrinkInteger),
  lowerTogether,
];

/** Yields copies of `value` in which one list is replaced by a result of `change`. */
function* withLists(
  value: Plain,
  change: (list: readonly Plain[]) => Iterable<readonly Plain[]>,
): Iterable<Plain> {
  if (typeof value === "number") return;
  yield* change(value);
  for (const [index, item] of value.entries())
    for (const changed of withLists(item, change)) yield value.with(index, changed);
}

function* withNumbers(value: Plain, change: (number: number) => Iterable<number>): Iterable<Plain> {
  if (typeof value === "number") {
    yield* change(value);
    return;
  }
  for (const [index, item] of value.entries())
    for (const changed of withNumbers(item, change)) yield value.with(index, changed);
}

function* withoutIndex(value: Plain): Iterable<Plain> {
  for (let position = longestList(value) - 1; position >= 0; position--) {
    const shorter = withLists(value, (list) => (position < list.length ? [list.toSpliced(position, 1)] : []));
    for (const one of shorter) yield mapNumbers(one, (number) => (number > position ? number - 1 : number));
  }
}

function* lowerTogether(value: Plain): Iterable<Plain> {
  for (const number of new Set(numbersIn(value)))
    for (const less of shrinkInteger(number)) yield mapNumbers(value, (one) => (one === number ? less : one));
}

function longestList(value: Plain): number {
  if (typeof value === "number") return 0;
  return value.reduce<number>((longest, item) => Math.max(longest, longestList(item)), value.length);
}

function mapNumbers(value: Plain, change: (number: number) => number): Plain {
  return typeof value === "number" ? change(value) : value.map((item) => mapNumbers(item, change));
}

function numbersIn(value: Plain): number[] {
  return typeof value === "number" ? [value] : value.flatMap(numbersIn);
}

/**
 * Yields smaller nonnegative integers, starting at 0 and halving the distance to `number`, so that a boundary is found
 * quickly.
 */
function* shrinkInteger(number: number): Iterable<number> {
  for (let step = number; step >= 1; step = Math.floor(step / 2)) yield number - step;
}
