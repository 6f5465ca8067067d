import {
  createAppendList,
  pushTo,
  truncate,
  valueAt,
  valuesOf,
  type AppendList,
} from "../../../base/index.ts";
import type { Invariant } from "../../../runtime/index.ts";
import { NO_NODE, type RaftState } from "../state.ts";

interface Ghost {
  /** The leader of each term, or -1 if it has none yet. */
  readonly leaders: AppendList<number>;
  /** The last term in which each node was observed as leader. */
  readonly seen: number[];
}

export const electionSafety: Invariant<RaftState, Ghost> = {
  name: "election-safety",
  description: "At most one leader can be elected in a term.",
  source: "Ongaro & Ousterhout 2014, Figure 3, §5.2",
  ghost: (nodes) => ({ leaders: createAppendList(), seen: new Array<number>(nodes).fill(-1) }),
  check({ leaders, seen }, state, node, names) {
    const { currentTerm } = state;
    if (state.role !== "leader" || seen[node] === currentTerm) return undefined;
    seen[node] = currentTerm;
    const other = valueAt(leaders, currentTerm) ?? NO_NODE;
    if (other === NO_NODE) record(leaders, currentTerm, node);
    else if (other !== node) return `${names(other)} and ${names(node)} both lead term ${currentTerm}`;
    return undefined;
  },
};

/**
 * Records the leader of a term, and re-appends any entries for later terms. This is cheap because terms are rarely won
 * out of order.
 */
function record(leaders: AppendList<number>, term: number, node: number): void {
  const later = valuesOf(leaders, term + 1);
  truncate(leaders, term);
  while (leaders.length < term) pushTo(leaders, NO_NODE);
  pushTo(leaders, node);
  for (const leader of later) pushTo(leaders, leader);
}
