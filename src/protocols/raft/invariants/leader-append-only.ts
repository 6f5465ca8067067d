import type { Invariant } from "../../../runtime/index.ts";
import { lastIndex } from "../log.ts";
import type { RaftState } from "../state.ts";

/**
 * Per node:
 * - `term`: the last term in which the node was observed as leader.
 * - `truncations`: its log's truncation count when it was first observed as leader of that term.
 * - `length`: its log length at the previous check.
 */
interface Ghost {
  readonly term: number[];
  readonly truncations: number[];
  readonly length: number[];
}

export const leaderAppendOnly: Invariant<RaftState, Ghost> = {
  name: "leader-append-only",
  description: "A leader never overwrites or deletes entries in its log; it only appends new entries.",
  source: "Ongaro & Ousterhout 2014, Figure 3, §5.3",
  ghost: (nodes) => ({
    term: new Array<number>(nodes).fill(-1),
    truncations: new Array<number>(nodes).fill(0),
    length: new Array<number>(nodes).fill(0),
  }),
  check(ghost, state, node, names) {
    if (state.role !== "leader") return undefined;
    const { currentTerm, log } = state;
    const length = lastIndex(log);
    if (ghost.term[node] !== currentTerm) {
      ghost.term[node] = currentTerm;
      ghost.truncations[node] = log.truncations;
    } else if (ghost.truncations[node] !== log.truncations || length < ghost.length[node]!) {
      return `${names(node)}, leader of term ${currentTerm}, truncated its log from entry ${log.truncatedFrom}`;
    }
    ghost.length[node] = length;
    return undefined;
  },
};
