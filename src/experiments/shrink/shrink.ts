import { hashValue } from "../../base/index.ts";

/** A shrink pass. It yields candidates that are smaller than the value, in the order in which to try them. */
export type Pass<T> = (value: T) => Iterable<T>;

export interface ShrinkLimits {
  /** Maximum number of candidates to try. Default: 20,000. */
  readonly tries?: number;
}

export interface ShrinkResult<T> {
  readonly value: T;
  readonly tries: number;
  /**
   * False if shrinking stopped at the limit `ShrinkLimits.tries`. A candidate smaller than `value` may then still
   * reproduce the failure.
   */
  readonly isDone: boolean;
}

/**
 * Shrinks `value` to the smallest candidate found for which `fails` returns true. `fails` must be true for `value`
 * itself.
 *
 * Each function in `passes` proposes smaller candidates. It is applied repeatedly until it makes no progress, and the
 * functions take turns until none does. No candidate is tried twice.
 */
export function shrink<T>(
  value: T,
  fails: (candidate: T) => boolean,
  passes: readonly Pass<T>[],
  { tries: maxTries = 20_000 }: ShrinkLimits = {},
): ShrinkResult<T> {
  const tried = new Set([hashValue(value)]);
  const firstOf = (candidates: Iterable<T>): T | undefined => {
    for (const candidate of candidates) {
      const hash = hashValue(candidate);
      if (tried.has(hash)) continue;
      if (tried.size > maxTries) return undefined;
      tried.add(hash);
      if (fails(candidate)) return candidate;
    }
    return undefined;
  };
  let smallest = value;
  for (let unchanged = 0, turn = 0; unchanged < passes.length; turn++) {
    const before = smallest;
    const pass = passes[turn % passes.length]!;
    for (let next = firstOf(pass(smallest)); next !== undefined; next = firstOf(pass(smallest)))
      smallest = next;
    unchanged = smallest === before ? unchanged + 1 : 0;
  }
  return { value: smallest, tries: tried.size - 1, isDone: tried.size <= maxTries };
}

/**
 * Yields copies of a list with one contiguous chunk removed: longest chunks first and, for each length, from the end.
 */
export function* shrinkList<T>(list: readonly T[]): Iterable<T[]> {
  for (let length = list.length; length > 0; length = Math.floor(length / 2))
    for (let end = list.length; end > 0; end -= length)
      yield list.filter((_, index) => index >= end || index < end - length);
}
