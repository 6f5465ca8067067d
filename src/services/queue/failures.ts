import type { Context } from "../../runtime/index.ts";
import { sizeOf, takeOut } from "../slab.ts";
import { bury } from "./dead-letters.ts";
import { releaseSlots } from "./free-slots.ts";
import { putBack } from "./messages.ts";
import type { Delivery, QueueState } from "./state.ts";

/** Removes a delivery and frees its prefetch slot. */
export function endDelivery(state: QueueState, place: number, ctx: Context): void {
  if (state.deliveries.at[place]!.isOverdue) state.overdue--;
  ctx.cancelTimer("lease", place);
  ctx.cancelTimer("probe", place);
  const { id, consumer, isOrphaned } = takeOut(state.deliveries, place);
  state.awaited.delete(id);
  state.consumers[consumer]!.slowDeliveries.delete(place);
  if (!isOrphaned) releaseSlots(state, consumer, 1);
}

/** Expires a delivery that timed out or lost its consumer, and requeues or dead-letters its message. */
export function expire(state: QueueState, delivery: Delivery, ctx: Context): void {
  state.unanswered.set(delivery.id, delivery.message);
  if (delivery.hasEnded) return;
  delivery.hasEnded = true;
  state.counts.expired++;
  state.messages.at[delivery.message]!.expiries++;
  putBackOrBury(state, delivery.message, "expired", ctx);
}

/** Requeues a message after a failed delivery, or dead-letters it if it has reached a delivery limit. */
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
  // Without `maxStalledCount`, expired deliveries count toward `maxDeliveries`.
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
