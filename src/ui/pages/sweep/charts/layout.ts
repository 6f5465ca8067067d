import type { Variations } from "../../../../experiments/index.ts";

/** Returns the index of a combination, given the value index of each parameter. */
export function cellAt(vary: Variations, indices: readonly number[]): number {
  return vary.reduce((index, [, values], at) => index * values.length + indices[at]!, 0);
}

/** Returns the value index of each parameter in a combination. Inverse of `cellAt`. */
export function valueIndicesOf(vary: Variations, cell: number): number[] {
  let rest = cell;
  return vary
    .toReversed()
    .map(([, { length }]) => {
      const valueIndex = rest % length;
      rest = Math.floor(rest / length);
      return valueIndex;
    })
    .reverse();
}
