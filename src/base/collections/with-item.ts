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
