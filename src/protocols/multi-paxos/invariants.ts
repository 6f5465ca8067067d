import { createAppendList, PersistentMap, pushTo, valueAt, type AppendList } from "../../base/index.ts";
import type { Invariant } from "../../runtime/index.ts";
import {
  isLower,
  isSameBallot,
  isSameCommand,
  NO_BALLOT,
  type Accepted,
  type Ballot,
  type Command,
} from "./messages.ts";
import type { PaxosState } from "./state.ts";

interface Logs {
  /** The first command executed in each slot on any node. Slot i is at index i − 1. */
  readonly first: AppendList<Command>;
  /** The number of entries of each node's log that were checked. */
  readonly seen: number[];
}

const agreement: Invariant<PaxosState, Logs> = {
  name: "agreement",
  description:
    "Only a single command is chosen for a slot: all nodes that learn a command for it learn the same one.",
  source: "Lamport, Paxos Made Simple, §2.1",
  ghost: (nodes) => ({ first: createAppendList(), seen: new Array<number>(nodes).fill(0) }),
  check({ first, seen }, { log }, node, names) {
    for (let index = seen[node]!; index < log.length; index++) {
      const command = valueAt(log, index)!;
      if (index >= first.length) pushTo(first, command);
      else if (!isSameCommand(valueAt(first, index)!, command))
        return `${names(node)} learned a command in slot ${index + 1} that differs from the first one executed in that slot`;
    }
    seen[node] = log.length;
    return undefined;
  },
  onRestart: ({ seen }, node) => {
    seen[node] = 0;
  },
};

/** Tracks the highest promise that each node has sent, across crashes. A promise must be durable before it is sent. */
const promiseDurability: Invariant<PaxosState, { readonly sentPromises: Ballot[] }> = {
  name: "promise-durability",
  description: "An acceptor never forgets a promise that a proposer has received.",
  source: "Lamport, Paxos Made Simple, §2.2, P1a",
  ghost: (nodes) => ({ sentPromises: new Array<Ballot>(nodes).fill(NO_BALLOT) }),
  check({ sentPromises }, state, node, names) {
    // The node's current promise must be at least the highest promise that it has ever sent. Promises that were never
    // sent do not count, because losing one in a crash is harmless. Messages wait in the outbox until their fsync
    // completes, so the current promise is recorded as sent only when the outbox is empty.
    if (isLower(state.promised, sentPromises[node]!))
      return `${names(node)} has promised ballot ${sentPromises[node]!.round}, but remembers only ballot ${state.promised.round}`;
    if (state.outbox.length === 0) sentPromises[node] = state.promised;
    return undefined;
  },
};

interface Votes {
  /** The vote that first reached a majority, by slot. */
  readonly chosen: PersistentMap<number, Accepted>;
  /** The voters for each ballot, for slots with no chosen command yet. */
  readonly votes: Map<number, { readonly ballot: Ballot; readonly voters: number[] }[]>;
  readonly replicas: number;
  /** The votes already counted, by node and slot. */
  readonly seen: PersistentMap<number, Accepted>[];
}

const chosenValueStability: Invariant<PaxosState, Votes> = {
  name: "chosen-value-stability",
  description: "If a command is chosen, every vote with a higher ballot is for the same command.",
  source: "Lamport, Paxos Made Simple, §2.2, P2a",
  ghost: (nodes, replicas) => ({
    chosen: new PersistentMap(),
    votes: new Map(),
    replicas,
    seen: Array.from({ length: nodes }, () => new PersistentMap<number, Accepted>()),
  }),
  check(ghost, state, node, names) {
    const seen = ghost.seen[node]!;
    for (const [slot, vote] of state.accepted) {
      if (seen.get(slot) === vote || waitsForDisk(state, slot, vote)) continue;
      seen.set(slot, vote);
      const isViolation = countVote(ghost, slot, vote, node);
      if (isViolation)
        return `${names(node)} votes in slot ${slot} for a command other than the one already chosen`;
    }
    return undefined;
  },
  onRestart: ({ seen }, node) => seen[node]!.clear(),
};

/**
 * Returns whether a vote is still waiting for an fsync. Such a vote has not been sent and does not count, because a
 * crash could undo it.
 */
function waitsForDisk({ outbox }: PaxosState, slot: number, { ballot }: Accepted): boolean {
  return outbox.some(
    ({ message }) =>
      message.kind === "AcceptReply" && message.slot === slot && isSameBallot(message.ballot, ballot),
  );
}

/** Tallies a vote and returns whether it contradicts the chosen command. */
function countVote({ chosen, votes, replicas }: Votes, slot: number, vote: Accepted, node: number): boolean {
  const known = chosen.get(slot);
  if (known !== undefined && isLower(known.ballot, vote.ballot))
    return !isSameCommand(known.command, vote.command);
  if (known !== undefined) return false;
  const ballots = votes.get(slot) ?? [];
  votes.set(slot, ballots);
  let tally = ballots.find(({ ballot }) => isSameBallot(ballot, vote.ballot));
  if (tally === undefined) ballots.push((tally = { ballot: vote.ballot, voters: [] }));
  if (!tally.voters.includes(node)) tally.voters.push(node);
  if (tally.voters.length <= replicas / 2) return false;
  votes.delete(slot);
  chosen.set(slot, vote);
  return false;
}

export const invariants: readonly Invariant[] = [agreement, promiseDurability, chosenValueStability];
