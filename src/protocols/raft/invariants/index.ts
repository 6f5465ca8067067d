import type { Invariant, NodeId, NodeNames } from "../../../runtime/index.ts";
import type { RaftState } from "../state.ts";
import { electionSafety } from "./election-safety.ts";
import { leaderAppendOnly } from "./leader-append-only.ts";
import { leaderCompleteness } from "./leader-completeness.ts";
import { logMatching } from "./log-matching.ts";
import { stateMachineSafety } from "./state-machine-safety.ts";
import { voteDurability } from "./vote-durability.ts";

/** The properties of Figure 3 in the paper's order, followed by the persistence requirement of Figure 2. */
export const invariants: readonly Invariant[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  voteDurability,
];

/**
 * Checks all invariants in the order of `invariants`. Returns one result for each, or undefined if all of them hold.
 * See `Program.safety.checkAll`.
 */
export function checkAll(
  watches: readonly { readonly ghost: unknown }[],
  state: RaftState,
  node: NodeId,
  names: NodeNames,
): readonly (string | undefined)[] | undefined {
  const election = electionSafety.check(watches[0]!.ghost as never, state, node, names);
  const appending = leaderAppendOnly.check(watches[1]!.ghost as never, state, node, names);
  const matching = logMatching.check(watches[2]!.ghost as never, state, node, names);
  const complete = leaderCompleteness.check(watches[3]!.ghost as never, state, node, names);
  const applied = stateMachineSafety.check(watches[4]!.ghost as never, state, node, names);
  const vote = voteDurability.check(watches[5]!.ghost as never, state, node, names);
  const first = election ?? appending ?? matching ?? complete ?? applied ?? vote;
  return first === undefined ? undefined : [election, appending, matching, complete, applied, vote];
}
