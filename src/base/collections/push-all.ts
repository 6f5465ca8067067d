/**
 * Appends all values to a list. `list.push(...values)` passes each value as an argument, and an engine throws a RangeError from
 * some 100,000 arguments on.
 */
export function pushAll<T>(list: T[], values: Iterable<T>): void {
  for (const value of values) list.push(value);
}
