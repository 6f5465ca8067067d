import type { Context } from "../../runtime/index.ts";
import { requestAbort, findParticipation } from "./shard-locks.ts";
import { sendPrepared } from "./shard-prepare.ts";
import type { CoordinatedTransaction, SpannerState } from "./state.ts";
import { abort, sendCommit, awaitCommitTimestamp } from "./two-phase-commit.ts";

/**
 * The names of a node's timers.
 *
 * - `give-up`: a transaction has timed out on its coordinator.
 * - `lease`: a transaction has timed out on a shard before preparing.
 * - `inquiry`: a prepared shard has no outcome yet, or a coordinator is missing the acknowledgment of a commit.
 * - `commit-wait`: a commit timestamp has passed on this node's clock.
 */
export const TIMERS = ["give-up", "lease", "inquiry", "commit-wait"];

export function onTimer(state: SpannerState, name: string, ctx: Context, number: number): void {
  switch (name) {
    case "give-up":
      onTransactionTimeout(state, number, ctx);
      return;
    case "lease":
      onLease(state, number, ctx);
      return;
    case "inquiry":
      onInquiry(state, number, ctx);
      return;
    default:
      onCommitWait(state, number, ctx);
  }
}

function onTransactionTimeout(state: SpannerState, number: number, ctx: Context): void {
  if (state.readers.delete(number)) return;
  const transaction = findCoordinated(state, number);
  if (transaction !== undefined) abort(state, transaction, "it took too long", ctx);
}

function onLease(state: SpannerState, number: number, ctx: Context): void {
  const part = findParticipation(state, number);
  if (part !== undefined) requestAbort(state, part, "it took too long at a shard", ctx);
}

function onInquiry(state: SpannerState, number: number, ctx: Context): void {
  const part = findParticipation(state, number);
  const transaction = findCoordinated(state, number);
  if (part !== undefined) sendPrepared(state, part, ctx);
  else if (transaction?.phase === "finishing") sendCommit(state, transaction, ctx);
}

function onCommitWait(state: SpannerState, number: number, ctx: Context): void {
  const transaction = findCoordinated(state, number);
  if (transaction !== undefined) awaitCommitTimestamp(state, transaction, ctx);
}

function findCoordinated({ coordinated }: SpannerState, number: number): CoordinatedTransaction | undefined {
  for (const transaction of coordinated.values()) if (transaction.number === number) return transaction;
  return undefined;
}
