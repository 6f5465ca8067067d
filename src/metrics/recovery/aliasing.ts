import { mean } from "../../base/index.ts";
import { differences } from "./trend.ts";

/** Without aliasing, an empty level is as likely in a regular sample as in an off-grid one. This many in a row are not chance. */
const MIN_MISSED_ZEROS = 10;
/** A level is also aliased if, in a window of this many samples, the off-grid ones fall to half of it and vary this many times as much. */
const WINDOW = 20;
const MIN_VARIATION_RATIO = 3;

/**
 * Whether the regular samples of a level ever show a standing backlog that its off-grid samples contradict.
 *
 * Regular samples time a recovery best. But they meet a workload whose period divides their interval at the same phase each time, so
 * that short batches look constant. Off-grid samples are valid for any workload, but can show a recovery one interval later.
 */
export function isAliased(regular: readonly number[], offGrid: readonly number[]): boolean {
  let [lastZeroRow, missedZeros] = [-1, 0];
  return regular.some((value, row) => {
    if (value === 0) [lastZeroRow, missedZeros] = [row, 0];
    else if (offGrid[row] === 0) missedZeros++;
    if (missedZeros >= MIN_MISSED_ZEROS) return true;
    if (row - lastZeroRow < WINDOW || offGrid[row]! > value / 2) return false;
    return variation(offGrid, row) > MIN_VARIATION_RATIO * variation(regular, row);
  });
}

/** Returns the mean absolute step in the window that ends at a row. */
function variation(values: readonly number[], row: number): number {
  return mean(differences(values.slice(row + 1 - WINDOW, row + 1)).map(Math.abs));
}
