/**
 * Removes the first `count` values. Empties the array with `pop` to preserve its capacity, because after `splice` the
 * next `push` would reallocate.
 */
export function dropFirst(values: unknown[], count: number): void {
  if (count < values.length) values.splice(0, count);
  else while (values.length > 0) values.pop();
}

/**
 * Appends all values to a list. Unlike `list.push(...values)`, it does not throw a RangeError beyond roughly 100,000
 * values.
 */
export function pushAll<T>(list: T[], values: Iterable<T>): void {
  for (const value of values) list.push(value);
}

/** Returns the first `count` values without iterating to the end. */
export function take<T>(values: Iterable<T>, count: number): T[] {
  const taken: T[] = [];
  for (const value of values) {
    if (taken.length >= count) break;
    taken.push(value);
  }
  return taken;
}

/**
 * Lists shorter than this are copied instead of grown. The first `push` allocates capacity for 17 items, which pays off
 * only for longer lists.
 */
const COPY_THRESHOLD = 12;

/**
 * Returns the list with `item` appended. A short list is copied to avoid spare capacity, which also lets callers share
 * one empty list. A long list is modified in place. Intended for millions of mostly short lists.
 */
export function withItem<T>(list: T[], item: T): T[] {
  if (list.length < COPY_THRESHOLD) return [...list, item];
  list.push(item);
  return list;
}

/**
 * Copies a short list to drop its spare capacity. A long list, whose relative overhead is small, is returned unchanged.
 */
export function shrinkToFit<T>(list: T[]): T[] {
  return list.length < COPY_THRESHOLD ? list.slice() : list;
}
