import type { PairInfo, SavedBranch } from "./api.ts";

/** Returns the branch that holds a pair's second run. */
export function pairBranch({ sides, set }: PairInfo): SavedBranch {
  return {
    name: sides[1].name,
    parent: 0,
    changes: set.map(([path, value]) => ({ do: "set", path, value })),
  };
}
