import type { Operation } from "../history/index.ts";
import { objectsOf } from "./objects-of.ts";

/** Operations drawn beside a witness at most, … */
const MOST_SHOWN = 60;
/** … and operations looked at from each of its own, in either direction. */
const REACH = 2_000;

/**
 * Operations on the objects of a witness that were made near those in it, in order of invocation: from each one outwards, by turns,
 * until there are enough.
 */
export function findNeighbours(
  witness: readonly Operation[],
  operations: readonly Operation[],
): readonly Operation[] {
  const keys = new Set(witness.flatMap(objectsOf));
  const found = new Set(witness.map(({ index }) => index));
  const most = found.size + MOST_SHOWN;
  // A witness that was not minimized can be the whole history.
  const origins = witness.slice(-MOST_SHOWN);
  for (let step = 1; step <= REACH && found.size < most; step++) {
    for (const { index } of origins) {
      for (const near of [operations[index - step], operations[index + step]]) {
        if (near !== undefined && found.size < most && objectsOf(near).some((key) => keys.has(key)))
          found.add(near.index);
      }
    }
  }
  for (const { index } of witness) found.delete(index);
  return Array.from(found)
    .sort((a, b) => a - b)
    .map((index) => operations[index]!);
}
