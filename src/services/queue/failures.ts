import type { Context } from "../../runtime/index.ts";
import { sizeOf, takeOut } from "../slab.ts";
import { bury } from "./dead-letters.ts";
import { releaseSlots } from "./free-slots.ts";
import { putBack } from "./messages.ts";
import type { Delivery, QueueState } from "./state.ts";

/** The consumer can take another message. */
export function endDelivery(state: QueueState, place: number, ctx: Context): void {
  if (state.deliveries.at[place]!.isOverdue) state.overdue--;
  ctx.cancelTimer("lease", place);
  ctx.cancelTimer("probe", place);
  const { id, consumer, isOrphaned } = takeOut(state.deliveries, place);
  state.awaited.delete(id);
  state.consumers[consumer]!.slowDeliveries.delete(place);
  if (!isOrphaned) releaseSlots(state, consumer, 1);
}

/** Its time is over, or its consumer is gone. */
export function expire(state: QueueState, delivery: Delivery, ctx: Context): void {
  state.unanswered.set(delivery.id, delivery.message);
  if (delivery.hasEnded) return;
  delivery.hasEnded = true;
  state.counts.expired++;
  state.messages.at[delivery.message]!.expiries++;
  putBackOrBury(state, delivery.message, "expired", ctx);
}

/** A message whose delivery came to nothing is delivered again, or becomes a dead letter. */
export function putBackOrBury(
  state: QueueState,
  place: number,
  why: "rejected" | "expired",
  ctx: Context,
): void {
  const { requeue, maxDeliveries, maxStalledCount: mostExpiries } = state.options;
  const { rejections, expiries } = state.messages.at[place]!;
  const failures = mostExpiries === Infinity ? rejections + expiries : rejections;
  state.triggered.deliveries ||= failures >= maxDeliveries;
  // Without `expiries`, expired deliveries count toward `deliveries`.
  state.triggered.expiries ||=
    expiries >= mostExpiries || (expiries > 0 && rejections + expiries >= maxDeliveries);
  if (failures >= maxDeliveries || expiries >= mostExpiries) {
    bury(state, place, ctx);
    return;
  }
  state.triggered[`requeue.${why}`] ||=
    sizeOf(state.messages) > 1 && (requeue[why] !== "head" || !isFirst(state, place));
  putBack(state, place, requeue[why], ctx);
}

/** Whether a message is the oldest one in a queue that no redelivery has reordered. */
function isFirst({ held, messages, triggered }: QueueState, place: number): boolean {
  const mayBeReordered = triggered["requeue.rejected"] === true || triggered["requeue.expired"] === true;
  return !mayBeReordered && held.keys().next().value === messages.at[place]!.id;
}
