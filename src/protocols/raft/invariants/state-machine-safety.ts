import { createAppendList, pushTo, valueAt, type AppendList } from "../../../base/index.ts";
import type { Invariant } from "../../../runtime/index.ts";
import { entryAt, type Entry } from "../log.ts";
import type { RaftState } from "../state.ts";
import { isSameEntry } from "./same-entry.ts";

interface Ghost {
  /** The first entry that any node applied at each log index. Entry i is at index i − 1. */
  readonly applied: AppendList<Entry>;
  /** Each node's `lastApplied` at the previous check. */
  readonly compared: number[];
}

export const stateMachineSafety: Invariant<RaftState, Ghost> = {
  name: "state-machine-safety",
  description:
    "If a node has applied an entry at an index, no other node ever applies a different entry at that index.",
  source: "Ongaro & Ousterhout 2014, Figure 3, §5.4.3",
  ghost: (nodes) => ({ applied: createAppendList(), compared: new Array<number>(nodes).fill(0) }),
  check(ghost, state, node, names) {
    const { lastApplied, log } = state;
    if (ghost.compared[node] === lastApplied) return undefined;
    for (let index = ghost.compared[node]! + 1; index <= lastApplied; index++) {
      const entry = entryAt(log, index)!;
      const first = valueAt(ghost.applied, index - 1);
      if (first === undefined) pushTo(ghost.applied, entry);
      else if (!isSameEntry(first, entry))
        return `${names(node)} applied an entry of term ${entry.term} at index ${index}, but an entry of term ${first.term} was already applied there`;
    }
    ghost.compared[node] = lastApplied;
    return undefined;
  },
  onRestart: ({ compared }, node) => {
    compared[node] = 0;
  },
};
