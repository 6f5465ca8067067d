import { createFifo, dequeue, enqueue, popFromHeap, pushOnHeap, type Fifo } from "../../base/index.ts";
import { recordArrival } from "../../rpc/index.ts";
import type { Context, Durable, Operation } from "../../runtime/index.ts";
import { putIn, sizeOf, takeOut } from "../slab.ts";
import type { BackTo } from "./knobs.ts";
import type { Message, QueueState } from "./state.ts";

/**
 * The name prefix of the disk cells that hold messages. There is one cell per handle, and it is null if the handle is
 * free.
 */
const CELL = "message ";
const LEAST_PAUSE_US = 1_000;
/**
 * The maximum time before an acknowledgment is synced, in microseconds. The next message's sync may include it earlier.
 */
const FLUSH_US = 1_000_000;

/** The persistent fields of a message. */
export type Stored = Operation & Pick<Message, "tenant" | "priority"> & { readonly isRedriven?: boolean };

/** Stores a message at the tail of the queue. A restored message keeps its id, age and delivery count. */
export function store(
  state: QueueState,
  stored: Stored,
  ctx: Context,
  restored?: Pick<Message, "id" | "storedUs" | "deliveries" | "wasRemoved">,
): void {
  const { f, key, value, operationId, tenant, priority } = stored;
  const storedUs = restored?.storedUs ?? ctx.monotonicTime();
  const { orderByKey, deliveryDelay, durable } = state.options;
  const delayUs = storedUs + deliveryDelay - ctx.monotonicTime();
  const message: Message = {
    id: restored?.id ?? ++state.sent,
    f,
    key,
    value,
    operationId,
    tenant,
    priority,
    isRedriven: stored.isRedriven === true,
    ...(restored?.wasRemoved && { wasRemoved: true }),
    storedUs,
    position: ++state.last,
    deliveries: restored?.deliveries ?? 0,
    rejections: 0,
    expiries: 0,
    isDelayed: delayUs > 0,
    where: "ready",
    delivery: 0,
    sentUs: 0,
  };
  const place = putIn(state.messages, message);
  state.held.set(message.id, storedUs);
  if (durable) ctx.disk.write(CELL + place, { ...message });
  startWaiting(state, place, ctx);
  if (message.isDelayed) {
    state.delayed++;
    ctx.setTimer("due", delayUs, place);
  }
  const behind = orderByKey ? state.behind.get(message.key) : undefined;
  if (behind !== undefined) {
    state.triggered.perKey = true;
    message.where = "behind";
    enqueue(behind, place);
    return;
  }
  if (orderByKey) state.behind.set(message.key, createFifo());
  makeReady(state, place);
}

/** Counts a message as waiting and starts its TTL timer. */
function startWaiting(state: QueueState, place: number, ctx: Context): void {
  const { id, storedUs } = state.messages.at[place]!;
  const { ttl } = state.options;
  state.waiting++;
  pushOnHeap(state.byAge, { id, place }, isOlder);
  if (ttl !== Infinity) ctx.setTimer("ttl", Math.max(0, storedUs + ttl + 1 - ctx.monotonicTime()), place);
}

function stopWaiting(state: QueueState, place: number, where: "out" | "done", ctx: Context): void {
  const { byAge, messages, options } = state;
  messages.at[place]!.where = where;
  state.waiting--;
  if (options.ttl !== Infinity) ctx.cancelTimer("ttl", place);
  while (byAge.length > 0) {
    const oldest = messages.at[byAge[0]!.place];
    if (oldest?.id === byAge[0]!.id && oldest.where !== "out" && oldest.where !== "done") return;
    popFromHeap(byAge, isOlder);
  }
}

function isOlder(one: Pick<Message, "id">, other: Pick<Message, "id">): boolean {
  return one.id < other.id;
}

/** Drops a waiting message because its TTL expired or the queue is full. */
export function drop(state: QueueState, place: number, cause: "ttl" | "room", ctx: Context): void {
  state.triggered[cause] = true;
  if (state.messages.at[place]!.wasRemoved !== true) state.counts.dropped++;
  removeWaiting(state, place, ctx);
}

/** Makes a message deliverable. If it is still delayed, `onDue` does so later. */
function makeReady(state: QueueState, place: number): void {
  const message = state.messages.at[place]!;
  message.where = message.isDelayed ? "later" : "ready";
  if (message.isDelayed) return;
  // With no delivery in flight, messages are waiting for a consumer to recover, not for `prefetch`.
  recordArrival(state.saturation, sizeOf(state.deliveries) > 0 ? state.ready.length : 0);
  pushOnHeap(state.ready, place, orderOf(state));
}

/** Handles the end of a message's `deliveryDelay` or `redeliveryDelay`. */
export function onDue(state: QueueState, place: number): void {
  const message = state.messages.at[place]!;
  if (message.isDelayed) state.delayed--;
  message.isDelayed = false;
  if (message.where === "later") makeReady(state, place);
}

/** Takes the next message for delivery. Returns undefined if none is ready. */
export function takeReady(state: QueueState, ctx: Context): number | undefined {
  const { ready, messages, options } = state;
  while (ready.length > 0) {
    const place = ready[0]!;
    const { where, storedUs } = messages.at[place]!;
    if (where === "done") discardDone(state);
    else if (ctx.monotonicTime() - storedUs > options.ttl) drop(state, place, "ttl", ctx);
    else {
      state.triggered.order ||= ready.length > 1;
      popFromHeap(ready, orderOf(state));
      stopWaiting(state, place, "out", ctx);
      return place;
    }
  }
  return undefined;
}

/** Pops finished messages from the top of the ready heap. */
function discardDone(state: QueueState): void {
  const { ready, messages } = state;
  while (ready.length > 0 && messages.at[ready[0]!]!.where === "done")
    takeOut(messages, popFromHeap(ready, orderOf(state))!);
}

/** Returns a comparator that reports whether one message is delivered before another. */
function orderOf({
  messages: { at },
  options: { order },
}: QueueState): (one: number, other: number) => boolean {
  const isUrgent = order === "priority";
  return (one, other) => {
    const [a, b] = [at[one]!, at[other]!];
    return isUrgent && a.priority !== b.priority ? a.priority < b.priority : a.position < b.position;
  };
}

/** Permanently removes a message that is in flight. */
export function remove(state: QueueState, place: number, ctx: Context): void {
  const { id, key } = takeOut(state.messages, place);
  state.held.delete(id);
  erase(state, place, ctx);
  followUp(state, key);
}

/** Permanently removes a waiting message. */
export function removeWaiting(state: QueueState, place: number, ctx: Context): void {
  const { id, where, key, isDelayed } = state.messages.at[place]!;
  state.held.delete(id);
  stopWaiting(state, place, "done", ctx);
  erase(state, place, ctx);
  if (isDelayed) state.delayed--;
  if (isDelayed || where === "later") ctx.cancelTimer("due", place);
  if (where === "later") takeOut(state.messages, place);
  // Without consumers, nothing else would remove it from the heap.
  discardDone(state);
  if (where !== "behind") followUp(state, key);
}

function erase(state: QueueState, place: number, ctx: Context): void {
  if (!state.options.durable) return;
  ctx.disk.write(CELL + place, null);
  scheduleFlush(state, ctx);
}

/** Schedules a sync within `FLUSH_US` for writes that no producer is waiting for. */
export function scheduleFlush(state: QueueState, ctx: Context): void {
  if (!state.options.durable || state.isFlushing) return;
  state.isFlushing = true;
  ctx.setTimer("flush", FLUSH_US);
}

/** With `orderByKey`, releases the next message for a key after its predecessor is removed. */
function followUp(state: QueueState, key: string): void {
  const behind = state.behind.get(key);
  if (behind === undefined) return;
  const place = nextBehind(state, behind);
  if (place === undefined) state.behind.delete(key);
  else makeReady(state, place);
}

function nextBehind({ messages }: QueueState, behind: Fifo<number>): number | undefined {
  for (;;) {
    const place = dequeue(behind);
    if (place === undefined || messages.at[place]!.where !== "done") return place;
    takeOut(messages, place);
  }
}

/** Returns a message to the queue. With `orderByKey`, it remains the first for its key. */
export function putBack(state: QueueState, place: number, to: BackTo, ctx: Context): void {
  const message = state.messages.at[place]!;
  // A message that has outlived its TTL is dropped immediately.
  state.triggered.redelivery ||= ctx.monotonicTime() - message.storedUs <= state.options.ttl;
  startWaiting(state, place, ctx);
  if (to === "head") message.position = --state.first;
  else if (to === "tail") message.position = ++state.last;
  // With zero network latency, a message that is rejected immediately would be redelivered forever without time
  // advancing.
  const least = message.sentUs === ctx.monotonicTime() ? LEAST_PAUSE_US : 0;
  const pauseUs = Math.max(state.options.redeliveryDelay, least);
  message.where = "later";
  if (pauseUs > 0) ctx.setTimer("due", pauseUs, place);
  else makeReady(state, place);
}

/** Returns the messages on disk in queue order. */
export function messagesOnDisk({ cells }: Durable): Message[] {
  return Object.keys(cells)
    .flatMap((cell) => (cell.startsWith(CELL) ? ((cells[cell] as Message | null) ?? []) : []))
    .sort((one, other) => one.position - other.position);
}

/**
 * Restores the messages on disk in queue order. Those not in `undelivered` were delivered before the crash. An
 * at-most-once queue is assumed to make each removal durable immediately, so it does not restore those in `removed`.
 */
export function restore(
  state: QueueState,
  durable: Durable,
  undelivered: ReadonlySet<number>,
  removed: ReadonlySet<number>,
  ctx: Context,
): void {
  for (const cell of Object.keys(durable.cells)) if (cell.startsWith(CELL)) ctx.disk.write(cell, null);
  const messages = messagesOnDisk(durable).filter(
    ({ id }) => state.options.delivery !== "at-most-once" || !removed.has(id),
  );
  if (messages.some(({ id }, index) => index > 0 && id < messages[index - 1]!.id))
    state.triggered.order = state.triggered["requeue.rejected"] = state.triggered["requeue.expired"] = true;
  // A redelivery can change the order of the queue, but `held` is ordered by age.
  for (const { id, storedUs } of messages.toSorted((one, other) => one.id - other.id))
    state.held.set(id, storedUs);
  for (const message of messages)
    store(state, message, ctx, {
      ...message,
      deliveries: undelivered.has(message.id) ? 0 : 1,
      ...(removed.has(message.id) && { wasRemoved: true }),
    });
}
