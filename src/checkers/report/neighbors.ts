import type { Operation } from "../../history/index.ts";
import { objectsOf } from "./objects-of.ts";

/** Maximum number of context operations to display with a witness. */
const MAX_NEIGHBORS = 60;
/** Number of operations to scan in each direction from a witness operation. */
const SEARCH_RADIUS = 2_000;

/**
 * Returns nearby operations on the same objects as a witness, in invocation order. Scans outward from each witness
 * operation in turn until it has found enough.
 */
export function findNeighborOperations(
  witness: readonly Operation[],
  operations: readonly Operation[],
): readonly Operation[] {
  const keys = new Set(witness.flatMap(objectsOf));
  const found = new Set(witness.map(({ index }) => index));
  const limit = found.size + MAX_NEIGHBORS;
  // A witness that was not minimized can be the whole history.
  const origins = witness.slice(-MAX_NEIGHBORS);
  for (let step = 1; step <= SEARCH_RADIUS && found.size < limit; step++) {
    for (const { index } of origins) {
      for (const near of [operations[index - step], operations[index + step]]) {
        if (near !== undefined && found.size < limit && objectsOf(near).some((key) => keys.has(key)))
          found.add(near.index);
      }
    }
  }
  for (const { index } of witness) found.delete(index);
  return Array.from(found)
    .sort((a, b) => a - b)
    .map((index) => operations[index]!);
}
