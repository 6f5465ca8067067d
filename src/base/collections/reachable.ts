/**
 * Returns the elements of `start` and everything that can be reached from them, in breadth-first order.
 *
 * @param next - Returns the direct successors of an element. It is called once per element, so cycles are allowed.
 */
export function reachable<T>(start: Iterable<T>, next: (one: T) => Iterable<T>): Set<T> {
  const found = new Set(start);
  // Iterating over a set also visits the elements that are added during the loop.
  for (const one of found) for (const other of next(one)) found.add(other);
  return found;
}
