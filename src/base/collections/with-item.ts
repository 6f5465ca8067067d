/** An array that has once been pushed to has room for 17 items. Longer ones are worth that. */
const SHORT = 12;

/**
 * The list with one more item behind it. A short one is copied, so that it takes no more room than its items and an empty list can be shared;
 * a long one is the same array. For millions of lists, most of them short.
 */
export function withItem<T>(list: T[], item: T): T[] {
  if (list.length < SHORT) return [...list, item];
  list.push(item);
  return list;
}

/** The same items in an array without spare room. Long ones, where that is a small part of it, stay as they are. */
export function trimmed<T>(list: T[]): T[] {
  return list.length < SHORT ? list.slice() : list;
}
