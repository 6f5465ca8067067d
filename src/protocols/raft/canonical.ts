import { isSticky, NEVER_US } from "./leader-contact.ts";
import type { RaftState } from "./state.ts";

/**
 * Normalizes the parts of the state that cannot affect later events, so that the model checker sees equivalent states
 * as equal. These parts are the counters of completed fsyncs, the order of votes, and fields used only by disabled
 * options.
 */
export function canonical(state: RaftState): void {
  const { storage, options, progress, readState } = state;
  state.votes.sort((a, b) => a - b);
  if (!storage.isDirty && storage.issued === storage.completed) {
    storage.issued = 0;
    storage.completed = 0;
    storage.voteSync = 0;
    storage.syncingIndex = 0;
  }
  if (!isSticky(state) && !options.preVote) state.heardLeaderUs = NEVER_US;
  // `heardTerm` is used only for annotations.
  state.heardTerm = 0;
  const needsRounds = options.reads === "read-index" || options.reads === "lease";
  if (!needsRounds) readState.round = 0;
  for (const peerProgress of progress) {
    if (!needsRounds) peerProgress.ackedRound = 0;
    if (!options.checkQuorum) peerProgress.isActive = false;
  }
}
