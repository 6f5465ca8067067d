import { mean } from "../../base/index.ts";
import { differences } from "./trend.ts";

/**
 * A gauge is aliased if this many off-grid samples (taken between the regular sampling times) are zero while no regular
 * sample is. Without aliasing, both kinds of sample are equally likely to be zero.
 */
const MIN_MISSED_ZEROS = 10;
/**
 * The window, in samples, of a second test for aliasing. A gauge is aliased if all of these hold:
 * - No regular sample in the window is zero.
 * - The latest off-grid sample is at most half of the regular one.
 * - The off-grid samples vary more than `MIN_VARIATION_RATIO` times as much as the regular ones.
 */
const WINDOW = 20;
const MIN_VARIATION_RATIO = 3;

/**
 * Detects sampling aliasing in a gauge: its regular samples show a standing backlog, but its off-grid samples (taken
 * between the regular sampling times) do not.
 *
 * Regular samples give the most accurate recovery time. However, if the workload's period divides the sampling
 * interval, they always hit the same phase, so short batches look like a constant backlog. Off-grid samples avoid this,
 * but can show a recovery one interval late.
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

/** Returns the mean absolute difference between consecutive values in the `WINDOW` samples that end at `row`. */
function variation(values: readonly number[], row: number): number {
  return mean(differences(values.slice(row + 1 - WINDOW, row + 1)).map(Math.abs));
}
