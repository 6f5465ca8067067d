import { createFifo, dequeue, enqueue, popFromHeap, pushOnHeap, type Fifo } from "../../base/index.ts";
import type { Context, Durable, Operation } from "../../cluster/index.ts";
import { putIn, takeOut } from "../places.ts";
import type { BackTo } from "./knobs.ts";
import type { Message, QueueState } from "./state.ts";

/** Beginning of the names of the disk's cells, one for each place; null where it has no message. */
const CELL = "message ";
const LEAST_PAUSE_US = 1_000;
/** An acknowledgement reaches the disk with the next message, or after this time, µs. */
const FLUSH_US = 1_000_000;

/** The part of a message that lasts. */
export type Stored = Operation & Pick<Message, "tenant" | "priority">;

/** Stores a message at the end of the queue. A restored message keeps its id, age and delivery count. */
export function store(
  state: QueueState,
  stored: Stored,
  ctx: Context,
  restored?: Pick<Message, "id" | "storedUs" | "deliveries">,
): void {
  const { f, key, value, tenant, priority } = stored;
  const storedUs = restored?.storedUs ?? ctx.monotonicTime();
  const message: Message = {
    id: restored?.id ?? ++state.sent,
    f,
    key,
    value,
    tenant,
    priority,
    storedUs,
    position: ++state.last,
    deliveries: restored?.deliveries ?? 0,
    rejections: 0,
    expiries: 0,
    where: "ready",
    delivery: 0,
    sentUs: 0,
  };
  const place = putIn(state.messages, message);
  const { perKey, delay, durable } = state.options;
  if (durable) ctx.disk.write(CELL + place, { ...message });
  state.waiting++;
  scheduleExpiry(state, place, ctx);
  const behind = perKey ? state.behind.get(message.key) : undefined;
  if (behind !== undefined) {
    message.where = "behind";
    enqueue(behind, place);
    return;
  }
  if (perKey) state.behind.set(message.key, createFifo());
  makeReady(state, place, storedUs + delay - ctx.monotonicTime(), ctx);
}

/** Sets the timer that drops a waiting message when its TTL has passed. */
function scheduleExpiry({ messages, options: { ttl } }: QueueState, place: number, ctx: Context): void {
  if (ttl === Infinity) return;
  ctx.setTimer("ttl", Math.max(0, messages.at[place]!.storedUs + ttl + 1 - ctx.monotonicTime()), place);
}

function cancelExpiry({ options: { ttl } }: QueueState, place: number, ctx: Context): void {
  if (ttl !== Infinity) ctx.cancelTimer("ttl", place);
}

export function onExpired(state: QueueState, place: number, ctx: Context): void {
  state.counts.dropped++;
  removeWaiting(state, place, ctx);
  // Without consumers, nothing else removes expired messages from the heap.
  const { ready, messages } = state;
  while (ready.length > 0 && messages.at[ready[0]!]!.where === "done")
    takeOut(messages, popFromHeap(ready, orderOf(state))!);
}

/** A message can be delivered after a wait. */
function makeReady(state: QueueState, place: number, waitUs: number, ctx: Context): void {
  const message = state.messages.at[place]!;
  if (message.deliveries === 0) state.delayed += Number(waitUs > 0) - Number(message.where === "later");
  message.where = waitUs > 0 ? "later" : "ready";
  if (waitUs > 0) ctx.setTimer("due", waitUs, place);
  else pushOnHeap(state.ready, place, orderOf(state));
}

export function onDue(state: QueueState, place: number, ctx: Context): void {
  makeReady(state, place, 0, ctx);
}

/** The next message to be delivered; undefined when none is ready. It is still among those that wait. */
export function takeReady(state: QueueState, ctx: Context): number | undefined {
  const { ready, messages, options, counts } = state;
  const nowUs = ctx.monotonicTime();
  for (;;) {
    const place = popFromHeap(ready, orderOf(state));
    if (place === undefined) return undefined;
    const message = messages.at[place]!;
    cancelExpiry(state, place, ctx);
    if (message.where === "done") takeOut(messages, place);
    else if (nowUs - message.storedUs <= options.ttl) return place;
    else {
      counts.dropped++;
      state.waiting--;
      remove(state, place, ctx);
    }
  }
}

/** Which of two messages is delivered first. */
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

/** A message leaves for good that is out, or was taken from the heap. */
export function remove(state: QueueState, place: number, ctx: Context): void {
  const { key } = takeOut(state.messages, place);
  erase(state, place, ctx);
  followUp(state, key, ctx);
}

/** The same for one that waits. */
export function removeWaiting(state: QueueState, place: number, ctx: Context): void {
  const message = state.messages.at[place]!;
  const { where, key } = message;
  state.waiting--;
  message.where = "done";
  cancelExpiry(state, place, ctx);
  erase(state, place, ctx);
  if (where === "later") {
    if (message.deliveries === 0) state.delayed--;
    ctx.cancelTimer("due", place);
    takeOut(state.messages, place);
  }
  if (where !== "behind") followUp(state, key, ctx);
}

function erase(state: QueueState, place: number, ctx: Context): void {
  if (!state.options.durable) return;
  ctx.disk.write(CELL + place, null);
  if (state.isFlushing) return;
  state.isFlushing = true;
  ctx.setTimer("flush", FLUSH_US);
}

/** With `perKey`: the message behind one that has left is ready now. */
function followUp(state: QueueState, key: string, ctx: Context): void {
  const behind = state.behind.get(key);
  if (behind === undefined) return;
  const place = nextBehind(state, behind);
  if (place === undefined) state.behind.delete(key);
  else makeReady(state, place, 0, ctx);
}

function nextBehind({ messages }: QueueState, behind: Fifo<number>): number | undefined {
  for (;;) {
    const place = dequeue(behind);
    if (place === undefined || messages.at[place]!.where !== "done") return place;
    takeOut(messages, place);
  }
}

/** A message goes back into the queue. With `perKey` it stays the first one of its key. */
export function putBack(state: QueueState, place: number, to: BackTo, ctx: Context): void {
  const message = state.messages.at[place]!;
  state.waiting++;
  scheduleExpiry(state, place, ctx);
  if (to === "front") message.position = --state.first;
  else if (to === "end") message.position = ++state.last;
  // Without a network that takes time, a message that is refused at once would come back for ever in one moment.
  const least = message.sentUs === ctx.monotonicTime() ? LEAST_PAUSE_US : 0;
  makeReady(state, place, Math.max(state.options.pause, least), ctx);
}

/** Returns the messages on disk in their order. */
export function messagesOnDisk({ cells }: Durable): Message[] {
  return Object.keys(cells)
    .flatMap((cell) => (cell.startsWith(CELL) ? ((cells[cell] as Message | null) ?? []) : []))
    .sort((one, other) => one.position - other.position);
}

/** Restores the messages on disk in their order. Those that are not in `undelivered` were delivered before the crash. */
export function restore(
  state: QueueState,
  durable: Durable,
  undelivered: ReadonlySet<number>,
  ctx: Context,
): void {
  for (const cell of Object.keys(durable.cells)) if (cell.startsWith(CELL)) ctx.disk.write(cell, null);
  for (const message of messagesOnDisk(durable))
    store(state, message, ctx, { ...message, deliveries: undelivered.has(message.id) ? 0 : 1 });
}
