import { countLeading, createFifo, dequeue, enqueue, fifoLength, type Fifo } from "../../base/index.ts";

/**
 * The queues of attempts that wait for a connection. Plain data. A queue's ID is a backend's index or, for the shared
 * queue, the number of backends.
 *
 * - A backend's queue holds the requests that must go to that backend, because of their key or a retry.
 * - The shared queue holds the requests that can go to any backend.
 *
 * A queue that is not empty is either in `ready` or in `blocked`, so that an event examines only the queues it affects.
 */
export interface ConnectionQueues {
  /** The queues that are not empty. An attempt that has stopped waiting is removed when it reaches the head. */
  readonly byId: Map<number, Fifo<Waiter>>;
  /** Maps a call's slot to its waiting attempts, oldest first. A hedged call can have several. */
  readonly bySlot: Map<number, readonly Waiter[]>;
  lastTicket: number;
  /** The IDs of the queues whose head may be able to get a connection, in ascending order. */
  readonly ready: number[];
  /** Maps a backend to the IDs of the queues whose head waits for it. */
  readonly blocked: Map<number, Set<number>>;
}

export interface Waiter {
  readonly slot: number;
  readonly ticket: number;
  readonly queue: number;
}

export function createQueues(): ConnectionQueues {
  return { byId: new Map(), bySlot: new Map(), lastTicket: 0, ready: [], blocked: new Map() };
}

export function addWaiter(queues: ConnectionQueues, queue: number, slot: number): void {
  const { byId, bySlot } = queues;
  const waiter = { slot, ticket: ++queues.lastTicket, queue };
  bySlot.set(slot, [...(bySlot.get(slot) ?? []), waiter]);
  if (!byId.has(queue)) {
    byId.set(queue, createFifo());
    markReady(queues, queue);
  }
  enqueue(byId.get(queue)!, waiter);
}

export function removeWaiter(queues: ConnectionQueues, { slot, ticket, queue }: Waiter): void {
  const { byId, bySlot } = queues;
  const others = bySlot.get(slot)!.filter((one) => one.ticket !== ticket);
  if (others.length === 0) bySlot.delete(slot);
  else bySlot.set(slot, others);
  const fifo = byId.get(queue)!;
  while (fifoLength(fifo) > 0 && !isWaiting(queues, fifo.items[fifo.head]!)) dequeue(fifo);
  if (fifoLength(fifo) === 0) byId.delete(queue);
  markReady(queues, queue);
}

/** Returns the oldest attempt in a queue, or undefined if the queue is empty. */
export function headOf({ byId }: ConnectionQueues, queue: number): Waiter | undefined {
  const fifo = byId.get(queue);
  return fifo?.items[fifo.head];
}

/** Returns the first ready queue whose ID is at least `from`, if any. */
export function nextReady({ ready }: ConnectionQueues, from: number): number | undefined {
  return ready[positionIn(ready, from)];
}

/** Takes a queue out of `ready` until one of `backends` is passed to `unblock`. */
export function block(
  { ready, blocked }: ConnectionQueues,
  queue: number,
  backends: readonly number[],
): void {
  ready.splice(positionIn(ready, queue), 1);
  for (const backend of backends)
    blocked.set(backend, (blocked.get(backend) ?? new Set<number>()).add(queue));
}

/** Marks the queues that wait for a backend as ready. */
export function unblock(queues: ConnectionQueues, backend: number): void {
  const waiting = queues.blocked.get(backend);
  if (waiting === undefined) return;
  queues.blocked.delete(backend);
  for (const queue of waiting) markReady(queues, queue);
}

function markReady({ ready }: ConnectionQueues, queue: number): void {
  const position = positionIn(ready, queue);
  if (ready[position] !== queue) ready.splice(position, 0, queue);
}

function positionIn(ready: readonly number[], queue: number): number {
  return countLeading(ready.length, (at) => ready[at]! < queue);
}

function isWaiting({ bySlot }: ConnectionQueues, { slot, ticket }: Waiter): boolean {
  return bySlot.get(slot)?.some((one) => one.ticket === ticket) === true;
}
