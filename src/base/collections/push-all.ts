/**
 * Appends all values to a list. Unlike `list.push(...values)`, it does not throw a RangeError beyond roughly 100,000
 * values.
 */
export function pushAll<T>(list: T[], values: Iterable<T>): void {
  for (const value of values) list.push(value);
}
