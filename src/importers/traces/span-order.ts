/** Finds clock steps from the order in which an exporter wrote the spans of a process. */
import { percentile } from "../../base/index.ts";

export type Period = readonly [fromUs: number, toUs: number];

export interface Repeats {
  /** The periods that the clock repeated. */
  readonly periods: Period[];
  /** Whether the spans cover their time again from about its beginning. Those of another replica do that too. */
  readonly startsOver: boolean;
}

/** The median end time of a block of consecutive spans stands for their place in a file. */
const [MIN_BLOCK, MAX_BLOCK, MIN_BLOCKS] = [5, 50, 100];
/** An exporter writes spans in the order of their ends, within about this time. */
const MAX_DISORDER_US = 5e6;

/**
 * Finds where a process's spans go back in time in the files. This finds a step that all clocks share. It finds nothing
 * unless the spans are otherwise in order, as an exporter writes them.
 */
export function findRepeats(endsUs: readonly number[]): Repeats {
  const size = Math.max(MIN_BLOCK, Math.min(MAX_BLOCK, Math.floor(endsUs.length / MIN_BLOCKS)));
  const medians = Array.from({ length: Math.floor(endsUs.length / size) }, (_, block) =>
    percentile(Float64Array.from(endsUs.slice(block * size, (block + 1) * size)).sort(), 0.5),
  );
  const drops = medians.flatMap((us, at): Period[] =>
    us < (medians[at - 1] ?? -Infinity) - MAX_DISORDER_US ? [[us, medians[at - 1]!]] : [],
  );
  const rises = medians.filter((us, at) => at > 0 && us >= medians[at - 1]!).length;
  if (drops.length > 2 || rises < 0.9 * medians.length) return { periods: [], startsOver: false };
  const isStep = ([fromUs, toUs]: Period): boolean => fromUs - medians[0]! > 0.1 * (toUs - medians[0]!);
  // An earlier recording in a later file ends before the first one begins.
  const startsOver = drops.some((one) => !isStep(one)) && medians.at(-1)! > medians[0]!;
  return { periods: drops.filter(isStep), startsOver };
}
