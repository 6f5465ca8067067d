import { slabRemove, slabSize } from "../../base/index.ts";
import { cancelCall, type Call, type DeferredRequest } from "../../rpc/index.ts";
import type { Context, Durable } from "../../runtime/index.ts";
import { releaseSlots } from "./free-slots.ts";
import { remove, requeueMessage, scheduleFlush, store } from "./messages.ts";
import type { Delivery, QueueState } from "./state.ts";

/** Returns a delivery's call, or undefined if the call has ended. */
export function callOf({ rpc }: QueueState, { call: slot, id }: Delivery): Call | undefined {
  const call = rpc.calls.items[slot];
  return call?.id === id ? call : undefined;
}

/** Removes a delivery, abandons its call and frees its prefetch slot. */
export function endDelivery(state: QueueState, handle: number, ctx: Context): void {
  if (state.deliveries.items[handle]!.isOverdue) state.overdue--;
  ctx.cancelTimer("lease", handle);
  ctx.cancelTimer("probe", handle);
  const { id, call, consumer, isOrphaned } = slabRemove(state.deliveries, handle);
  cancelCall({ rpc: state.rpc, ctx }, call, handle);
  state.awaitingResponse.delete(id);
  state.consumers[consumer]!.slowDeliveries.delete(handle);
  if (!isOrphaned) releaseSlots(state, consumer, 1);
}

/** Expires a delivery that timed out or lost its consumer, and requeues or dead-letters its message. */
export function expire(state: QueueState, delivery: Delivery, ctx: Context): void {
  state.expiredDeliveries.set(delivery.id, { handle: delivery.handle, message: delivery.message });
  if (delivery.isDetached) return;
  delivery.isDetached = true;
  state.counts.expired++;
  state.messages.items[delivery.message]!.expiries++;
  requeueOrDeadLetter(state, delivery.message, "expired", ctx);
}

/** Requeues a message after a failed delivery, or dead-letters it if it has reached a delivery limit. */
export function requeueOrDeadLetter(
  state: QueueState,
  handle: number,
  reason: "rejected" | "expired",
  ctx: Context,
): void {
  const { requeue, maxDeliveries, maxStalledCount: maxExpiries } = state.options;
  const { rejections, expiries } = state.messages.items[handle]!;
  const failures = maxExpiries === Infinity ? rejections + expiries : rejections;
  state.triggered.deliveries ||= failures >= maxDeliveries;
  // Mark the `maxStalledCount` option as used if it decides what happens to this message. The option (`maxExpiries`
  // here) gives expired deliveries their own limit, so that they do not count toward `maxDeliveries`. It can act in two
  // ways:
  //
  // - It dead-letters the message, because `expiries` has reached the limit.
  // - It spares the message, because `rejections + expiries` has reached `maxDeliveries`.
  state.triggered.expiries ||=
    expiries >= maxExpiries || (expiries > 0 && rejections + expiries >= maxDeliveries);
  const isSuppressed = ctx.suppresses("repeats", state.consumers[0]!.node);
  if (failures >= maxDeliveries || expiries >= maxExpiries || isSuppressed) {
    deadLetter(state, handle, ctx);
    return;
  }
  state.triggered[`requeue.${reason}`] ||=
    slabSize(state.messages) > 1 && (requeue[reason] !== "head" || !isFirst(state, handle));
  requeueMessage(state, handle, requeue[reason], ctx);
}

/**
 * Returns whether a message is certainly at the head of the queue: it is the oldest, and no redelivery has reordered
 * the queue.
 */
function isFirst({ enqueuedUsById, messages, triggered }: QueueState, handle: number): boolean {
  const mayBeReordered = triggered["requeue.rejected"] === true || triggered["requeue.expired"] === true;
  return !mayBeReordered && enqueuedUsById.keys().next().value === messages.items[handle]!.id;
}

/** The name prefix of the disk cells that hold dead letters. The suffix is the index. */
const CELL_PREFIX = "dead letter ";

/** Moves a message to the dead-letter queue, where it stays until a redrive. */
function deadLetter(state: QueueState, handle: number, ctx: Context): void {
  const letter = state.messages.items[handle]!.published;
  if (state.options.durable) ctx.disk.write(CELL_PREFIX + state.deadLetterQueue.length, letter);
  state.deadLetterQueue.push(letter);
  if (ctx.traced) ctx.annotate("dead-letter", `dead-letters a message with key ${letter.key}`);
  remove(state, handle, ctx);
}

/** Returns the dead letters to the tail of the queue and resets their age and delivery count. */
export function redrive(state: QueueState, ctx: Context): void {
  state.deadLetterQueue.forEach((_, index) => {
    if (state.options.durable) ctx.disk.write(CELL_PREFIX + index, null);
  });
  for (const published of state.deadLetterQueue.splice(0)) store(state, { published, isRedriven: true }, ctx);
  scheduleFlush(state, ctx);
}

export function deadLettersOnDisk({ cells }: Durable): DeferredRequest[] {
  const letters: DeferredRequest[] = [];
  for (;;) {
    const letter = cells[CELL_PREFIX + letters.length] as DeferredRequest | null | undefined;
    if (letter === undefined || letter === null) return letters;
    letters.push(letter);
  }
}
