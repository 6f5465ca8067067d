import { createAppendList, pushTo, valueAt, type AppendList } from "../../base/index.ts";
import type { Invariant } from "../../runtime/index.ts";
import { describeWrite, firstMissing } from "./visibility.ts";
import type { CausalState } from "./state.ts";
import type { Write } from "./messages.ts";

/**
 * The number of visible writes already checked, by node and origin. A visible write stays visible, so each is checked
 * once.
 */
type CausalOrderGhost = number[][];

export const causalOrder: Invariant<CausalState, CausalOrderGhost> = {
  name: "causal-order",
  description: "If a write is visible at a replica, so are all of its dependencies.",
  source: "Ladin et al., TOCS 1992; Lloyd et al., SOSP 2011, §3",
  ghost: (nodes, replicas) => Array.from({ length: nodes }, () => new Array<number>(replicas).fill(0)),
  check(ghost, state, node, names) {
    const seen = ghost[node]!;
    for (let origin = 0; origin < state.logs.length; origin++) {
      while (seen[origin]! < state.visible[origin]!) {
        const write = valueAt(state.logs[origin]!, seen[origin]!++)!;
        const missing = firstMissing(state, write.dependencies);
        if (missing === undefined) continue;
        return `${names(node)} made ${describeWrite(write)} from ${names(state.replicas[origin]!)} visible before its dependency, write ${missing.number} from ${names(state.replicas[missing.origin]!)}`;
      }
    }
    return undefined;
  },
  onRestart(ghost, node) {
    ghost[node]!.fill(0);
  },
};

interface LogMatchingGhost {
  /**
   * The first copy of each write that became durable on any replica. All other copies must match it. `first[i]` lists,
   * in order, the writes that clients sent to replica i.
   */
  readonly first: readonly AppendList<Write>[];
  /**
   * The progress of the check. `seen[node][i]` is the number of replica i's writes on the disk of `node` that have
   * already been checked.
   */
  readonly seen: number[][];
}

export const logMatching: Invariant<CausalState, LogMatchingGhost> = {
  name: "log-matching",
  description: "Writes on disk with the same origin and sequence number are identical on all replicas.",
  source: "Ladin et al., TOCS 1992: a timestamp names one update",
  ghost: (nodes, replicas) => ({
    first: Array.from({ length: replicas }, () => createAppendList<Write>()),
    seen: Array.from({ length: nodes }, () => new Array<number>(replicas).fill(0)),
  }),
  check({ first, seen }, state, node, names) {
    for (let origin = 0; origin < state.logs.length; origin++) {
      while (seen[node]![origin]! < state.durable[origin]!) {
        const position = seen[node]![origin]!++;
        const write = valueAt(state.logs[origin]!, position)!;
        const other = valueAt(first[origin]!, position);
        if (other === undefined) pushTo(first[origin]!, write);
        else if (other.session !== write.session || other.id !== write.id)
          return `${names(node)} has a write ${write.number} of ${names(state.replicas[origin]!)} that differs from the one stored earlier`;
      }
    }
    return undefined;
  },
  onRestart({ seen }, node) {
    seen[node]!.fill(0);
  },
};
