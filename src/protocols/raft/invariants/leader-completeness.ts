import { createAppendList, pushTo, valueAt, type AppendList } from "../../../base/index.ts";
import type { Invariant } from "../../../runtime/index.ts";
import { termAt } from "../log.ts";
import type { RaftState } from "../state.ts";

/** The term of a committed entry, and the term in which it was committed. */
interface Committed {
  readonly term: number;
  readonly inTerm: number;
}

interface Ghost {
  /** Committed entries. Entry i is at index i − 1. */
  readonly committed: AppendList<Committed>;
  /**
   * For each node, the term in which it was last observed as leader, and the number of committed entries checked
   * against its log in that term.
   */
  readonly term: number[];
  readonly compared: number[];
}

/**
 * Checks that a new leader's log contains the last entry committed in an earlier term. Log Matching covers all entries
 * before it. Entries that earlier leaders commit afterward are checked against the new leader's log too.
 */
export const leaderCompleteness: Invariant<RaftState, Ghost> = {
  name: "leader-completeness",
  description: "An entry committed in a term is in the logs of the leaders of all later terms.",
  source: "Ongaro & Ousterhout 2014, Figure 3, §5.4.3",
  ghost: (nodes) => ({
    committed: createAppendList(),
    term: new Array<number>(nodes).fill(-1),
    compared: new Array<number>(nodes).fill(0),
  }),
  check(ghost, state, node, names) {
    if (state.role !== "leader") return undefined;
    const { committed } = ghost;
    if (ghost.term[node] !== state.currentTerm) {
      ghost.term[node] = state.currentTerm;
      ghost.compared[node] = lastOfEarlierTerm(committed, state.currentTerm);
    }
    for (let index = committed.length + 1; index <= state.commitIndex; index++) {
      pushTo(committed, { term: termAt(state.log, index), inTerm: state.currentTerm });
    }
    for (let at = ghost.compared[node]!; at < committed.length; at++) {
      const { term, inTerm } = valueAt(committed, at)!;
      if (inTerm >= state.currentTerm || termAt(state.log, at + 1) === term) continue;
      return `${names(node)} leads term ${state.currentTerm} without entry ${at + 1} of term ${term}, committed in term ${inTerm}`;
    }
    ghost.compared[node] = committed.length;
    return undefined;
  },
};

/** Returns the position in `committed` of the last entry committed before `term`, or 0 if there is none. */
function lastOfEarlierTerm(committed: AppendList<Committed>, term: number): number {
  let at = committed.length - 1;
  while (at > 0 && valueAt(committed, at)!.inTerm >= term) at--;
  return Math.max(0, at);
}
