import { dequeue, enqueue, fifoLength } from "../../base/index.ts";
import { findOriginal, addIdempotencyKey } from "../../rpc/index.ts";
import { queueUntilSynced, isLoad, isProbe, isRetry, type Context } from "../../runtime/index.ts";
import { respond } from "../respond.ts";
import { drop, store } from "./messages.ts";
import type { QueueState, Sender } from "./state.ts";

/** Handles a request: stores or deduplicates a message, responds to a health check, or rejects a read. */
export function onSend(state: QueueState, sender: Sender, ctx: Context): void {
  const { client, request } = sender;
  if (isLoad(request)) state.counts.arrived++;
  if (isRetry(request)) state.counts.repeated++;
  if (isProbe(request)) respond(client, request, { outcome: "ok" }, ctx);
  else if (request.f === "read") respond(client, request, { outcome: "fail", error: "unsupported" }, ctx);
  else if (isDuplicate(state, sender, ctx)) acknowledgeDuplicate(state, sender, ctx);
  else acceptMessage(state, sender, ctx);
}

function isDuplicate({ window }: QueueState, { request }: Sender, ctx: Context): boolean {
  return window !== undefined && findOriginal(window, request, ctx.monotonicTime()) !== undefined;
}

function acknowledgeDuplicate(state: QueueState, sender: Sender, ctx: Context): void {
  state.counts.deduplicated++;
  acknowledge(state, sender, ctx);
}

function acceptMessage(state: QueueState, sender: Sender, ctx: Context): void {
  const { maxLength, overflow } = state.options;
  if (state.waiting < maxLength) {
    storeNew(state, sender, ctx);
  } else if (overflow === "drop-oldest") {
    drop(state, state.waitingByAge[0]!.handle, "overflow", ctx);
    storeNew(state, sender, ctx);
  } else if (overflow === "block") {
    state.triggered.backpressure = true;
    block(state, sender);
  } else if (overflow === "reject") {
    state.counts.refused++;
    respond(sender.client, sender.request, { outcome: "fail", error: "rejected" }, ctx);
  } else {
    state.triggered.overflow = true;
    state.counts.dropped++;
    acknowledge(state, sender, ctx);
  }
}

function block({ blocked, blockedCopies, window }: QueueState, sender: Sender): void {
  enqueue(blocked, sender);
  if (window === undefined) return;
  const copies = blockedCopies.get(sender.request.operationId);
  if (copies === undefined) blockedCopies.set(sender.request.operationId, { count: 1, isStored: false });
  else copies.count++;
}

function storeNew(state: QueueState, sender: Sender, ctx: Context): void {
  const { f, key, value, operationId, tenant, priority = 5 } = sender.request;
  store(state, { f, key, value, operationId, tenant, priority }, ctx);
  if (state.window !== undefined)
    addIdempotencyKey(
      state.window,
      sender.request,
      ctx.monotonicTime(),
      state.options.durable ? ctx.disk : undefined,
    );
  acknowledge(state, sender, ctx);
}

/** Acknowledges a message to its producer, after the next sync if the queue is durable. */
function acknowledge(state: QueueState, sender: Sender, ctx: Context): void {
  if (state.options.durable) queueUntilSynced(state, sender, ctx, () => 1);
  else sendAck(sender, ctx);
}

export function sendAck({ client, request }: Sender, ctx: Context): void {
  respond(client, request, { outcome: "ok", value: request.value }, ctx);
}

/**
 * Admits blocked producers while the queue has capacity. If several copies of a message were blocked at the same time,
 * only the first is stored. The others count as duplicates even if the deduplication window has passed.
 */
export function admit(state: QueueState, ctx: Context): void {
  while (fifoLength(state.blocked) > 0 && state.waiting < state.options.maxLength) {
    const sender = dequeue(state.blocked)!;
    const copies = state.blockedCopies.get(sender.request.operationId);
    if (copies?.isStored === true || isDuplicate(state, sender, ctx))
      acknowledgeDuplicate(state, sender, ctx);
    else storeNew(state, sender, ctx);
    if (copies === undefined) continue;
    copies.isStored = true;
    if (--copies.count === 0) state.blockedCopies.delete(sender.request.operationId);
  }
}
