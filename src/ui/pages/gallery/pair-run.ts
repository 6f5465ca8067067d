import { ENGINE, type Change, type SavedRun, type ScenarioSource } from "../../../session/index.ts";
import type { Pair } from "./pairs.ts";

/** Branch IDs of the two sides in the run returned by `pairRun`. */
export const PAIR = { shown: 1, compared: 2 } as const;

/**
 * Builds a run with one named branch for each side of a comparison. `second` is the scenario text of the second side.
 * It equals the first side's text if both sides use the same scenario.
 */
export function pairRun({ sides }: Pair, { file, text }: ScenarioSource, second: string): SavedRun {
  const [a, b] = sides;
  const other: Change[] = second === text ? [] : [{ do: "text", text: second }];
  return {
    lightcone: "run",
    version: 1,
    engine: ENGINE,
    file,
    text,
    seed: "1",
    set: [],
    branches: [
      { name: a.name, parent: 0, changes: settings(a.set) },
      { name: b.name, parent: 0, changes: [...other, ...settings(b.set)] },
    ],
    shown: PAIR.shown,
  };
}

function settings(set: Pair["sides"][number]["set"] = []): Change[] {
  return set.map(([path, value]) => ({ do: "set", path, value }));
}
