import {
  createFifo,
  dequeue,
  enqueue,
  popFromHeap,
  pushOnHeap,
  slabInsert,
  slabRemove,
  slabSize,
  type Fifo,
} from "../../base/index.ts";
import { recordMessageArrival } from "../../rpc/index.ts";
import type { Context, Durable } from "../../runtime/index.ts";
import type { QueueAccounting } from "./measures.ts";
import type { RequeuePosition } from "./presets.ts";
import type { Message, QueueState } from "./state.ts";

/**
 * The name prefix of the disk cells that hold messages. There is one cell per handle, and it is null if the handle is
 * free.
 */
const CELL_PREFIX = "message ";
const MIN_REDELIVERY_DELAY_US = 1_000;
/**
 * The maximum time before a consumer's acknowledgment is synced to disk, in microseconds. It is synced earlier if a new
 * message causes a sync.
 */
const FLUSH_INTERVAL_US = 1_000_000;

const DEFAULT_PRIORITY = 5;

/** Stores a message at the tail of the queue. A restored message keeps its id, age and delivery count. */
export function store(
  state: QueueState,
  { published, isRedriven }: Pick<Message, "published" | "isRedriven">,
  ctx: Context,
  restored?: Pick<Message, "id" | "storedUs" | "deliveries" | "wasRemoved">,
): void {
  const storedUs = restored?.storedUs ?? ctx.monotonicTime();
  const { orderByKey, deliveryDelay, durable } = state.options;
  const delayUs = storedUs + deliveryDelay - ctx.monotonicTime();
  const message: Message = {
    id: restored?.id ?? ++state.lastId,
    published,
    isRedriven,
    ...(restored?.wasRemoved && { wasRemoved: true }),
    storedUs,
    position: ++state.tailPosition,
    deliveries: restored?.deliveries ?? 0,
    rejections: 0,
    expiries: 0,
    isDelayed: delayUs > 0,
    where: "ready",
    delivery: 0,
    sentUs: 0,
  };
  const handle = slabInsert(state.messages, message);
  state.enqueuedUsById.set(message.id, storedUs);
  if (durable) {
    ctx.disk.write(CELL_PREFIX + handle, { ...message });
    ctx.disk.put(published.key);
  }
  startWaiting(state, handle, ctx);
  if (message.isDelayed) {
    state.delayed++;
    ctx.setTimer("due", delayUs, handle);
  }
  const keyQueue = orderByKey ? state.waitingByKey.get(published.key) : undefined;
  if (keyQueue !== undefined) {
    state.triggered.perKey = true;
    message.where = "behind";
    enqueue(keyQueue, handle);
    return;
  }
  if (orderByKey) state.waitingByKey.set(published.key, createFifo());
  makeReady(state, handle);
}

/** Counts a message as waiting and starts its TTL timer. */
function startWaiting(state: QueueState, handle: number, ctx: Context): void {
  const { id, storedUs } = state.messages.items[handle]!;
  const { ttl } = state.options;
  state.waiting++;
  pushOnHeap(state.waitingByAge, { id, handle }, isOlder);
  if (ttl !== Infinity) ctx.setTimer("ttl", Math.max(0, storedUs + ttl + 1 - ctx.monotonicTime()), handle);
}

function stopWaiting(state: QueueState, handle: number, where: "out" | "done", ctx: Context): void {
  const { waitingByAge, messages, options } = state;
  messages.items[handle]!.where = where;
  state.waiting--;
  if (options.ttl !== Infinity) ctx.cancelTimer("ttl", handle);
  while (waitingByAge.length > 0) {
    const oldest = messages.items[waitingByAge[0]!.handle];
    if (oldest?.id === waitingByAge[0]!.id && oldest.where !== "out" && oldest.where !== "done") return;
    popFromHeap(waitingByAge, isOlder);
  }
}

function isOlder(one: Pick<Message, "id">, other: Pick<Message, "id">): boolean {
  return one.id < other.id;
}

/** Drops all waiting messages, as RabbitMQ's `queue.purge` does. Deliveries in flight and dead letters remain. */
export function purge(state: QueueState, ctx: Context): void {
  while (state.waiting > 0) {
    const { id, handle } = state.waitingByAge[0]!;
    state.purged.add(id);
    drop(state, handle, "purge", ctx);
  }
}

/** Drops a waiting message because its TTL expired, or the queue is full or is being purged. */
export function drop(
  state: QueueState,
  handle: number,
  cause: "ttl" | "overflow" | "purge",
  ctx: Context,
): void {
  if (cause !== "purge") state.triggered[cause] = true;
  if (state.messages.items[handle]!.wasRemoved !== true) state.counts.dropped++;
  removeWaiting(state, handle, ctx);
}

/** Makes a message deliverable. If it is still delayed, `onDue` does so later. */
function makeReady(state: QueueState, handle: number): void {
  const message = state.messages.items[handle]!;
  message.where = message.isDelayed ? "later" : "ready";
  if (message.isDelayed) return;
  // Record how many messages ahead of this one have no free slot, to detect whether `prefetch` is a bottleneck. Record 0
  // if no delivery is in flight. In that state, the queue has paused deliveries to all consumers, so a higher `prefetch`
  // would not help.
  const inFlight = slabSize(state.deliveries);
  const excess = state.ready.length + inFlight - state.options.prefetch * state.consumers.length;
  recordMessageArrival(state.saturation, inFlight > 0 ? Math.max(0, excess) : 0, state.rpc.edges[0]!);
  pushOnHeap(state.ready, handle, deliveryOrder(state));
}

/** Handles the end of a message's `deliveryDelay` or `redeliveryDelay`. */
export function onDue(state: QueueState, handle: number): void {
  const message = state.messages.items[handle]!;
  if (message.isDelayed) state.delayed--;
  message.isDelayed = false;
  if (message.where === "later") makeReady(state, handle);
}

/** Takes the next message for delivery. Returns undefined if none is ready. */
export function takeReady(state: QueueState, ctx: Context): number | undefined {
  const { ready, messages, options } = state;
  while (ready.length > 0) {
    const handle = ready[0]!;
    const { where, storedUs } = messages.items[handle]!;
    if (where === "done") discardDone(state);
    else if (ctx.monotonicTime() - storedUs > options.ttl) drop(state, handle, "ttl", ctx);
    else {
      state.triggered.order ||= ready.length > 1;
      popFromHeap(ready, deliveryOrder(state));
      stopWaiting(state, handle, "out", ctx);
      return handle;
    }
  }
  return undefined;
}

/** Pops finished messages from the top of the ready heap. */
function discardDone(state: QueueState): void {
  const { ready, messages } = state;
  while (ready.length > 0 && messages.items[ready[0]!]!.where === "done")
    slabRemove(messages, popFromHeap(ready, deliveryOrder(state))!);
}

/** Returns a comparator that reports whether one message is delivered before another. */
function deliveryOrder({
  messages: { items },
  options: { order },
}: QueueState): (one: number, other: number) => boolean {
  const byPriority = order === "priority";
  return (one, other) => {
    const [a, b] = [items[one]!, items[other]!];
    const lead = byPriority
      ? (b.published.context?.priority ?? DEFAULT_PRIORITY) -
        (a.published.context?.priority ?? DEFAULT_PRIORITY)
      : 0;
    return lead === 0 ? a.position < b.position : lead > 0;
  };
}

/** Permanently removes a message that is in flight. */
export function remove(state: QueueState, handle: number, ctx: Context): void {
  const { id, published } = slabRemove(state.messages, handle);
  state.enqueuedUsById.delete(id);
  erase(state, handle, ctx);
  releaseNextForKey(state, published.key);
}

/** Permanently removes a waiting message. */
export function removeWaiting(state: QueueState, handle: number, ctx: Context): void {
  const { id, where, published, isDelayed } = state.messages.items[handle]!;
  state.enqueuedUsById.delete(id);
  stopWaiting(state, handle, "done", ctx);
  erase(state, handle, ctx);
  if (isDelayed) state.delayed--;
  if (isDelayed || where === "later") ctx.cancelTimer("due", handle);
  if (where === "later") slabRemove(state.messages, handle);
  // Pop finished messages from the ready heap now instead of at the next delivery. Otherwise, they would accumulate in
  // memory while no consumer is available.
  discardDone(state);
  if (where !== "behind") releaseNextForKey(state, published.key);
}

function erase(state: QueueState, handle: number, ctx: Context): void {
  if (!state.options.durable) return;
  ctx.disk.write(CELL_PREFIX + handle, null);
  scheduleFlush(state, ctx);
}

/** Schedules a sync within `FLUSH_INTERVAL_US` for writes that no producer is waiting for. */
export function scheduleFlush(state: QueueState, ctx: Context): void {
  if (!state.options.durable || state.isFlushScheduled) return;
  state.isFlushScheduled = true;
  ctx.setTimer("flush", FLUSH_INTERVAL_US);
}

/** With `orderByKey`, releases the next message for a key after its predecessor is removed. */
function releaseNextForKey(state: QueueState, key: string): void {
  const keyQueue = state.waitingByKey.get(key);
  if (keyQueue === undefined) return;
  const handle = nextBehind(state, keyQueue);
  if (handle === undefined) state.waitingByKey.delete(key);
  else makeReady(state, handle);
}

function nextBehind({ messages }: QueueState, keyQueue: Fifo<number>): number | undefined {
  for (;;) {
    const handle = dequeue(keyQueue);
    if (handle === undefined || messages.items[handle]!.where !== "done") return handle;
    slabRemove(messages, handle);
  }
}

/** Returns a message to the queue. With `orderByKey`, it remains the first for its key. */
export function requeueMessage(state: QueueState, handle: number, to: RequeuePosition, ctx: Context): void {
  const message = state.messages.items[handle]!;
  // Mark the `requeue` and `redeliveryDelay` options as used, unless the message has outlived its TTL. Such a message
  // is dropped immediately, so those options cannot affect it.
  state.triggered.redelivery ||= ctx.monotonicTime() - message.storedUs <= state.options.ttl;
  startWaiting(state, handle, ctx);
  if (to === "head") message.position = --state.headPosition;
  else if (to === "tail") message.position = ++state.tailPosition;
  // With zero network latency, a message that is rejected immediately would be redelivered forever without time
  // advancing.
  const minDelayUs = message.sentUs === ctx.monotonicTime() ? MIN_REDELIVERY_DELAY_US : 0;
  const pauseUs = Math.max(state.options.redeliveryDelay, minDelayUs);
  message.where = "later";
  if (pauseUs > 0) ctx.setTimer("due", pauseUs, handle);
  else makeReady(state, handle);
}

/** Undoes `takeReady` for a message that was never sent. */
export function putBack(state: QueueState, handle: number, ctx: Context): void {
  state.messages.items[handle]!.where = "ready";
  startWaiting(state, handle, ctx);
  pushOnHeap(state.ready, handle, deliveryOrder(state));
}

/** Returns the messages on disk in queue order. */
export function messagesOnDisk({ cells }: Durable): Message[] {
  return Object.keys(cells)
    .flatMap((cell) => (cell.startsWith(CELL_PREFIX) ? ((cells[cell] as Message | null) ?? []) : []))
    .sort((one, other) => one.position - other.position);
}

/**
 * Restores the messages on disk in queue order.
 *
 * @param accounting - The queue's record of its crash. A message that it does not list as `undelivered` counts as
 *   delivered once.
 */
export function restore(
  state: QueueState,
  durable: Durable,
  accounting: Pick<QueueAccounting, "undelivered" | "removed" | "skipped"> | undefined,
  ctx: Context,
): void {
  const undelivered = new Set(accounting?.undelivered);
  const removed = new Set(accounting?.removed);
  // Another crash can undo the erasure below, so these messages stay purged.
  for (const id of accounting?.skipped ?? []) state.purged.add(id);
  for (const cell of Object.keys(durable.cells)) if (cell.startsWith(CELL_PREFIX)) ctx.disk.write(cell, null);
  const messages = messagesOnDisk(durable).filter(({ id }) => !state.purged.has(id));
  if (messages.some(({ id }, index) => index > 0 && id < messages[index - 1]!.id))
    state.triggered.order = state.triggered["requeue.rejected"] = state.triggered["requeue.expired"] = true;
  // Fill `enqueuedUsById` in order of age, which can differ from the queue order after a redelivery.
  for (const { id, storedUs } of messages.toSorted((one, other) => one.id - other.id))
    state.enqueuedUsById.set(id, storedUs);
  for (const message of messages)
    store(state, message, ctx, {
      ...message,
      deliveries: undelivered.has(message.id) ? 0 : 1,
      ...(removed.has(message.id) && { wasRemoved: true }),
    });
}
