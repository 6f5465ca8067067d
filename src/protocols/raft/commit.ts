import type { Context } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { majorityOf, votersOf } from "./configuration.ts";
import { executeOnce, toResponse } from "../state-machines/sessions.ts";
import { entryAt, termAt, type Entry } from "./log.ts";
import type { RaftState } from "./state.ts";

/** Updates the leader's own `matchIndex` from its disk, which may be slower than the followers' (thesis §10.2.1). */
export function updateOwnMatchIndex(state: RaftState, ctx: Context): void {
  state.progress[ctx.self]!.matchIndex = state.storage.durableIndex;
}

/**
 * Commits the entries that are durable on a majority (§5.3, §5.4.2), and returns whether `commitIndex` advanced.
 *
 * Only an entry of the current term can advance it, because an earlier entry can be overwritten even when a majority
 * has it (Figure 8).
 */
export function advanceCommitIndex(state: RaftState, ctx: Context): boolean {
  const majority = majorityMatch(state, ctx);
  const index = state.options.bug === "commit-most-frequent" ? mostFrequentMatch(state, ctx) : majority;
  if (index !== majority) state.observed.hasTriggeredBug = true;
  if (index <= state.commitIndex) return false;
  const isCurrent = termAt(state.log, index) === state.currentTerm;
  if (!isCurrent && !triggersBug(state, "commit-old-term")) return false;
  if (ctx.traced) ctx.annotate("commit", `commits ${index}`, index);
  commitUpTo(state, index, ctx);
  return true;
}

/** Returns the highest index that is durable on a majority. */
function majorityMatch(state: RaftState, ctx: Context): number {
  const voters = votersOf(ctx);
  const majority = majorityOf(ctx);
  let highest = 0;
  for (const candidate of voters) {
    const { matchIndex } = state.progress[candidate]!;
    if (matchIndex <= highest) continue;
    let count = 0;
    for (const voter of voters) if (state.progress[voter]!.matchIndex >= matchIndex) count++;
    if (count >= majority) highest = matchIndex;
  }
  return highest;
}

/**
 * Returns the most frequent match index, preferring the highest on a tie. This models a bug in real implementations,
 * which sort the match indexes and pick the wrong one.
 */
function mostFrequentMatch(state: RaftState, ctx: Context): number {
  const indexes = votersOf(ctx).map((voter) => state.progress[voter]!.matchIndex);
  const frequencyOf = (index: number): number => indexes.filter((other) => other === index).length;
  return indexes.toSorted((one, other) => frequencyOf(other) - frequencyOf(one) || other - one)[0]!;
}

/** Commits and applies entries in order (Figure 2, rules for all servers). */
export function commitUpTo(state: RaftState, index: number, ctx: Context): void {
  state.commitIndex = index;
  while (state.lastApplied < index) {
    state.lastApplied++;
    apply(state, entryAt(state.log, state.lastApplied)!, ctx);
  }
}

/**
 * Applies an entry. The leader responds only for entries of its own term, because it received those requests itself.
 */
function apply(state: RaftState, entry: Entry, ctx: Context): void {
  if (entry.command === null) return;
  const result = executeOnce(state.machine, entry.command);
  const isOurs = state.role === "leader" && entry.term === state.currentTerm;
  if (isOurs && result !== undefined) ctx.respond(entry.client, toResponse(entry.command, result));
}
