import { BugError, DenseMap } from "../../base/index.ts";
import { readWorkClock, toVirtualUs, workDurationUs, type SuspendedTimer } from "./clock.ts";
import type { Cluster } from "../cluster.ts";
import { EventKind, kindOf } from "../event-kind.ts";
import type { Node } from "./node.ts";
import { markUsed } from "../faults/unused-faults.ts";

/** Sets a timer to fire after `delayUs` on the node's own clock. Setting the same name and key again resets it. */
export function setTimer(cluster: Cluster, node: Node, name: string, delayUs: number, key: number): void {
  const index = timerIndexOf(name, node);
  if (index < 0 || key !== (key & 0x7fff_ffff)) throw invalidTimerError(node, name, key);
  cancel(cluster, node, index, key);
  const { queue, current } = cluster.kernel;
  const waitUs = virtualDelayUs(node, index, delayUs);
  if (node.outages.length > 0 && delayUs > 0 && Math.abs(waitUs - delayUs) >= 1)
    markUsed(cluster, node, ((node.workTimerMask >> index) & 1) === 0 ? "drift" : "cost");
  const dueUs = queue.nowUs + waitUs;
  const tag = cluster.tags.timerTags[node.id]! + index;
  const slot = queue.schedule(dueUs, EventKind.timer, node.id, node.id, tag, key, current, undefined);
  if (key === 0) node.timerSlots[index] = slot;
  else (node.keyedTimers[index] ??= new DenseMap()).set(key, slot);
}

/** Converts a delay from the clock that the timer runs on to virtual time. */
function virtualDelayUs(node: Node, index: number, delayUs: number): number {
  if (((node.workTimerMask >> index) & 1) !== 0) return workDurationUs(node.workClock, delayUs);
  if (delayUs <= 0) return 0;
  const drifts = node.clock.driftPpm !== 0 && node.program.timing?.ignoresWallClock !== true;
  // A positive delay takes at least 1 µs, however fast the clock is. Otherwise, a program that waits for its clock to
  // advance would wait forever.
  return Math.max(1, Math.round(drifts ? toVirtualUs(node.clock, delayUs) : delayUs));
}

/** Cancels a timer. Returns true if it was armed. */
export function cancelTimer(cluster: Cluster, node: Node, name: string, key: number): boolean {
  return cancel(cluster, node, timerIndexOf(name, node), key);
}

/**
 * Returns the timer's index in `Program.timers`, or -1 if it is not declared. For a few names, this loop is three times
 * as fast as `indexOf`.
 */
function timerIndexOf(name: string, { program: { timers } }: Node): number {
  let index = timers.length - 1;
  while (index >= 0 && timers[index] !== name) index--;
  return index;
}

function cancel(cluster: Cluster, node: Node, index: number, key: number): boolean {
  if (key === 0) {
    const slot = node.timerSlots[index]!;
    if (slot >= 0) cluster.kernel.queue.cancel(slot);
    node.timerSlots[index] = -1;
    return slot >= 0;
  }
  const slots = node.keyedTimers[index];
  const slot = slots?.get(key);
  if (slot === undefined) return false;
  cluster.kernel.queue.cancel(slot);
  slots!.delete(key);
  return true;
}

/** Cancels every timer and sync of a node. */
export function disarm(cluster: Cluster, node: Node): void {
  const { queue } = cluster.kernel;
  for (const slot of node.timerSlots) if (slot >= 0) queue.cancel(slot);
  for (const slots of node.keyedTimers) slots?.forEach((slot) => queue.cancel(slot));
  for (const slot of node.syncSlots) queue.cancel(slot);
  node.timerSlots.fill(-1);
  node.keyedTimers.length = 0;
  node.syncSlots.length = 0;
}

/**
 * Updates the speed at which a node does work after a pause, resume or slowdown. Reschedules the timers that model
 * service time (`Program.timing.workTimers`), so that their remaining work proceeds at the new speed.
 */
export function updateWorkClock(cluster: Cluster, node: Node): void {
  const before = node.workClock;
  const slowdown = node.status === "paused" ? Infinity : node.costFactor;
  if (slowdown === before.slowdown) return;
  const { queue } = cluster.kernel;
  const { nowUs } = queue;
  const timers = node.status === "down" ? [] : [...before.suspended, ...suspendTimers(cluster, node)];
  const suspended = slowdown === Infinity ? timers : [];
  node.workClock = { sinceUs: nowUs, workUs: readWorkClock(before, nowUs), slowdown, suspended };
  if (timers.length > 0 && slowdown !== 1) markUsed(cluster, node, slowdown === Infinity ? "paused" : "cost");
  if (slowdown === Infinity) return;
  for (const { kind, peer, tag, extra, cause, payload, remainingUs } of timers) {
    const dueUs = nowUs + workDurationUs(node.workClock, remainingUs);
    const slot = queue.schedule(dueUs, kind, node.id, peer, tag, extra, cause, payload);
    register(cluster, node, slot, kind, tag, extra);
  }
}

/**
 * Suspends a node's work timers, which model service time. Takes each timer out of the kernel's event queue and returns
 * it with its remaining work. Skips timers that have already fired and are only waiting for the CPU.
 */
function suspendTimers(cluster: Cluster, node: Node): SuspendedTimer[] {
  const { queue } = cluster.kernel;
  return (node.program.timing?.workTimers ?? [])
    .flatMap((name) => armedSlots(node, name))
    .filter((slot) => queue.kind[slot] === EventKind.timer)
    .sort((a, b) => queue.time[a]! - queue.time[b]! || queue.sequence[a]! - queue.sequence[b]!)
    .map((slot) => {
      const timer: SuspendedTimer = {
        kind: EventKind.timer,
        node: node.id,
        peer: node.id,
        tag: queue.tag[slot]!,
        extra: queue.extra[slot]!,
        cause: queue.cause[slot]!,
        payload: undefined,
        remainingUs: (queue.time[slot]! - queue.nowUs) / node.workClock.slowdown,
      };
      unregister(cluster, node, slot, timer.kind, timer.tag, timer.extra);
      queue.cancel(slot);
      return timer;
    });
}

function armedSlots(node: Node, name: string): number[] {
  const index = timerIndexOf(name, node);
  const slots = node.timerSlots[index]! < 0 ? [] : [node.timerSlots[index]!];
  node.keyedTimers[index]?.forEach((slot) => slots.push(slot));
  return slots;
}

/**
 * Stores the event queue slot of a timer or disk sync in the node's tables (`timerSlots`, `keyedTimers` or
 * `syncSlots`), so that the event can be canceled later.
 */
export function register(
  cluster: Cluster,
  node: Node,
  slot: number,
  kind: number,
  tag: number,
  key: number,
): void {
  if (kindOf(kind) === EventKind.disk) node.syncSlots.push(slot);
  if (kindOf(kind) !== EventKind.timer) return;
  const index = tag - cluster.tags.timerTags[node.id]!;
  if (key === 0) node.timerSlots[index] = slot;
  else (node.keyedTimers[index] ??= new DenseMap()).set(key, slot);
}

/**
 * Reverses `register`: removes a timer or disk sync that has left the event queue from the node's tables of pending
 * timers and syncs.
 */
export function unregister(
  cluster: Cluster,
  node: Node,
  slot: number,
  kind: number,
  tag: number,
  key: number,
): void {
  if (kindOf(kind) === EventKind.disk) removeSlot(node.syncSlots, slot);
  if (kindOf(kind) !== EventKind.timer) return;
  const index = tag - cluster.tags.timerTags[node.id]!;
  if (key === 0) node.timerSlots[index] = -1;
  else node.keyedTimers[index]!.delete(key);
}

/** Rebuilds every node's tables of pending timers and disk syncs from a restored event queue. */
export function registerAll(cluster: Cluster): void {
  const { queue } = cluster.kernel;
  queue.forEachPending((slot) => {
    const kind = queue.kind[slot]!;
    if (kind === EventKind.fault) return;
    register(cluster, cluster.nodes[queue.node[slot]!]!, slot, kind, queue.tag[slot]!, queue.extra[slot]!);
  });
}

/** Removes one slot without preserving the order of the others. */
export function removeSlot(slots: number[], slot: number): void {
  slots[slots.indexOf(slot)] = slots[slots.length - 1]!;
  slots.pop();
}

function invalidTimerError({ program }: Node, name: string, key: number): Error {
  const isDeclared = program.timers.includes(name);
  const problem = isDeclared
    ? `with the key ${key}, which must satisfy 0 ≤ key < 2^31`
    : "without declaring it in `timers`";
  return new BugError(`program ${program.name} sets the timer "${name}" ${problem}`);
}
