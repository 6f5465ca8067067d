import type { Operation } from "../../history/index.ts";

/** Returns the indexes of the successful transactions, in completion order. */
export function sortByEnd(transactions: readonly Operation[]): Int32Array {
  const count = transactions.length;
  // Sorting packed (entry, index) numbers is ten times faster than sorting with a comparator.
  const packed = new Float64Array(count);
  let ended = 0;
  for (let index = 0; index < count; index++) {
    const { type, completeEntry } = transactions[index]!;
    if (type === "ok") packed[ended++] = completeEntry * count + index;
  }
  const sorted = packed.subarray(0, ended).sort();
  const ends = new Int32Array(ended);
  for (let at = 0; at < ended; at++) ends[at] = sorted[at]! % count;
  return ends;
}
