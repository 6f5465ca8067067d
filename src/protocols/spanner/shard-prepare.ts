import type { Context } from "../../runtime/index.ts";
import { holds } from "../locks/lock-table.ts";
import type { Prepare } from "./messages.ts";
import { coordinatorOf } from "./placement.ts";
import { requestAbort, continuePrepare, getOrCreateParticipation } from "./shard-locks.ts";
import type { Participation, SpannerState } from "./state.ts";
import { scheduleInquiry, sendMessage } from "./send.ts";

/** Handles phase 1 on a shard. The transaction cannot prepare if its read locks were lost in a crash. */
export function onPrepare(state: SpannerState, { id, reads, writes }: Prepare, ctx: Context): void {
  const part = getOrCreateParticipation(state, id, ctx);
  if (part.phase !== "locking") return;
  if (!reads.every((key) => holds(state.shard.locks, key, id, "shared"))) {
    requestAbort(state, part, "a shard has lost its locks", ctx);
    return;
  }
  part.phase = "preparing";
  part.reads = reads;
  part.writes = writes;
  continuePrepare(state, part, ctx);
}

/** Votes once the prepare record is durable. The shard repeats the vote until it learns the outcome. */
export function onPrepareDurable(state: SpannerState, part: Participation, ctx: Context): void {
  part.phase = "prepared";
  sendPrepared(state, part, ctx);
}

export function sendPrepared(
  state: SpannerState,
  { id, timestamp, number }: Participation,
  ctx: Context,
): void {
  sendMessage(state, coordinatorOf(state, id), { kind: "Prepared", id, timestamp }, ctx);
  scheduleInquiry(state, number, ctx);
}
