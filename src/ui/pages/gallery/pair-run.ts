import { ENGINE, type Change, type SavedRun, type ScenarioSource } from "../../../session/index.ts";
import type { Pair } from "./pairs.ts";

/** Where its two runs stand among the branches of {@link pairRun}. */
export const PAIR = { shown: 1, compared: 2 } as const;

/** One run with two named branches; `second` is the text of the other side, the same one where both are of one scenario. */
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
