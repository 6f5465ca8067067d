import type { Context } from "../../runtime/index.ts";
import { votersOf } from "./configuration.ts";
import { lastIndex, lastTerm } from "./log.ts";
import { createReadState } from "./pending-reads.ts";
import { sendHeartbeats } from "./replication.ts";
import { setRole } from "./roles.ts";
import { NO_NODE, type Progress, type RaftState } from "./state.ts";
import { syncWrites, writeEntry } from "./storage.ts";
import { setTimer } from "./timers.ts";

/**
 * Makes the winning candidate leader (§5.2). It immediately appends a no-op, because it learns which entries are
 * committed only by committing one of its own term (§8). An initial leader that already has entries of its term needs
 * no no-op.
 */
export function becomeLeader(state: RaftState, ctx: Context): void {
  setRole(state, "leader", ctx.self, ctx);
  state.votes = [];
  state.transferTo = NO_NODE;
  state.progress = [];
  const next = lastIndex(state.log) + 1;
  for (const node of votersOf(ctx)) state.progress[node] = createProgress(next);
  state.progress[ctx.self]!.matchIndex = state.storage.durableIndex;
  state.readState = createReadState();
  ctx.cancelTimer("election");
  if (state.options.checkQuorum) setTimer(state, "check-quorum", state.options.electionTimeoutUs[0], ctx);
  if (lastTerm(state.log) !== state.currentTerm) {
    writeEntry(state, { term: state.currentTerm, command: null, client: NO_NODE }, ctx);
  }
  sendHeartbeats(state, ctx);
  syncWrites(state, ctx);
}

/**
 * Creates a follower's progress. `nextIndex` starts just after the leader's last entry and decreases until the logs
 * match (§5.3).
 */
function createProgress(nextIndex: number): Progress {
  return { matchIndex: 0, nextIndex, isProbing: true, isWaiting: false, ackedRound: 0, isActive: true };
}
