/**
 * The number of indexes below `length` for which `isBefore` holds, by binary search. It must hold for a first part of them
 * and for none after it.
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
