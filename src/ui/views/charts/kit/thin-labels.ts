/** A label's preferred center and its extent along one axis. */
export interface Wish {
  readonly at: number;
  readonly size: number;
}

/**
 * Keeps each label at its place, moved only to stay within [from, to], and drops those that would overlap an earlier
 * one. Returns the center of each label, or undefined for a dropped one.
 */
export function thin(wishes: readonly Wish[], from: number, to: number): (number | undefined)[] {
  const taken: Wish[] = [];
  return wishes.map(({ at: wanted, size }) => {
    const at = Math.max(from + size / 2, Math.min(to - size / 2, wanted));
    if (size > to - from || taken.some((other) => Math.abs(other.at - at) < (other.size + size) / 2))
      return undefined;
    taken.push({ at, size });
    return at;
  });
}
