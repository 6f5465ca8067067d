/**
 * Returns the number of leading indexes in [0, length) for which `isBefore` is true, using binary search. The predicate
 * must be true for a prefix and false afterward.
 */
export function countLeading(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
