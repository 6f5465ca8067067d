/**
 * Yields copies of a list with one contiguous chunk removed: longest chunks first and, for each length, from the end.
 */
export function* shrinkList<T>(list: readonly T[]): Iterable<T[]> {
  for (let length = list.length; length > 0; length = Math.floor(length / 2))
    for (let end = list.length; end > 0; end -= length)
      yield list.filter((_, index) => index >= end || index < end - length);
}
