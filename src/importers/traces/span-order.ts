/** Finds clock steps from the order in which an exporter wrote the spans of a process. */
import { percentile } from "../../base/index.ts";

export type Period = readonly [fromUs: number, toUs: number];

/** The number of consecutive spans whose median end time stands for their place in a file. */
const BLOCK = 50;
/** An exporter writes spans in the order of their ends, within about this time. */
const MAX_DISORDER_US = 5e6;

/**
 * Returns the periods that a process's clock repeated, judging by the order of its spans in the files. This finds a step
 * that all clocks share. It finds nothing unless the spans are otherwise in order, as an exporter writes them.
 */
export function findRepeats(endsUs: readonly number[]): Period[] {
  const medians = Array.from({ length: Math.floor(endsUs.length / BLOCK) }, (_, block) =>
    percentile(Float64Array.from(endsUs.slice(block * BLOCK, (block + 1) * BLOCK)).sort(), 0.5),
  );
  const drops = medians.flatMap((us, at): Period[] =>
    us < (medians[at - 1] ?? 0) - MAX_DISORDER_US ? [[us, medians[at - 1]!]] : [],
  );
  // Another file or replica starts again near the beginning, or before it.
  const isStep = ([fromUs, toUs]: Period): boolean => fromUs - medians[0]! > 0.1 * (toUs - medians[0]!);
  const rises = medians.filter((us, at) => at > 0 && us >= medians[at - 1]!).length;
  return drops.length <= 2 && rises >= 0.9 * medians.length ? drops.filter(isStep) : [];
}
