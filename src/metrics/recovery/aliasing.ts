import { mean } from "../../base/index.ts";
import { differences } from "./trend.ts";

/**
 * Without aliasing, a gauge is as likely to be zero in a regular sample as in an off-grid one. This many missed zeros
 * in a row rule out chance.
 */
const MIN_MISSED_ZEROS = 10;
/**
 * A gauge is also aliased if, within `WINDOW` samples, the off-grid samples fall to half of the regular value and vary
 * more than `MIN_VARIATION_RATIO` times as much.
 */
const WINDOW = 20;
const MIN_VARIATION_RATIO = 3;

/**
 * Returns true if the regular samples of a gauge ever show a standing backlog that its off-grid samples contradict.
 *
 * Regular samples give the most accurate recovery time. But if the period of a workload divides the sampling interval,
 * they always hit the same phase, so short batches look constant. Off-grid samples are valid for any workload, but can
 * show a recovery one interval later.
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
