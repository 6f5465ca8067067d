import type { Invariant } from "../../../runtime/index.ts";
import type { RaftState } from "../state.ts";

/** The last vote that each node sent. */
interface Ghost {
  readonly term: number[];
  readonly candidate: number[];
}

/** Checks only votes that were sent. A vote lost in a crash before its fsync was never sent, so it may be forgotten. */
export const voteDurability: Invariant<RaftState, Ghost> = {
  name: "vote-durability",
  description:
    "A vote, once cast in a term, is durable: the node never votes for another candidate in that term or returns to an earlier term.",
  source: "Ongaro & Ousterhout 2014, Figure 2, §5.1, §5.2",
  ghost: (nodes) => ({
    term: new Array<number>(nodes).fill(0),
    candidate: new Array<number>(nodes).fill(-1),
  }),
  check(ghost, { sentVote, currentTerm, votedFor }, node, names) {
    const term = ghost.term[node]!;
    const candidate = ghost.candidate[node]!;
    if (currentTerm < term) return `${names(node)} voted in term ${term} and is back in term ${currentTerm}`;
    if (currentTerm === term && votedFor !== candidate)
      return `${names(node)} voted for ${names(candidate)} in term ${term} and has forgotten the vote`;
    if (sentVote.term > term) {
      ghost.term[node] = sentVote.term;
      ghost.candidate[node] = sentVote.candidate;
    } else if (sentVote.term === term && sentVote.candidate !== candidate) {
      return `${names(node)} voted for ${names(candidate)} and for ${names(sentVote.candidate)} in term ${term}`;
    }
    return undefined;
  },
};
