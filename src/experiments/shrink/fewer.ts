/** A list without some of its items: the longest stretches first, and the last ones of a length first. */
export function* fewer<T>(list: readonly T[]): Iterable<T[]> {
  for (let length = list.length; length > 0; length = Math.floor(length / 2))
    for (let end = list.length; end > 0; end -= length)
      yield list.filter((_, index) => index >= end || index < end - length);
}
