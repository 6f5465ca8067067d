// Models a node's CPU, which handles one event at a time in order of arrival.
//
// There is no separate CPU queue. An event that needs the CPU is rescheduled in the kernel's event queue for the time
// when the CPU will finish it. The `PROCESSED` flag marks such an event, so that it is not delayed a second time. These
// finish times must be recomputed if the CPU's speed changes.
import { withFields } from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";
import { EventKind, kindOf, PROCESSED } from "../event-kind.ts";
import type { Node, WaitingEvent } from "./node.ts";
import type { ClientRequest, Message } from "../program/program.ts";
import { addReceiverTime } from "../recording/samples.ts";
import { register, unregister } from "./timers.ts";
import { markUsed } from "../faults/unused-faults.ts";

/** Returns the CPU time of one event at the node's current speed, µs. */
export function eventCpuUs({ costUs, costFactor }: Node): number {
  return Math.round(costUs * costFactor);
}

/** Returns the unit in which remaining CPU time is kept while the speed changes, µs. */
function cpuUnitUs(node: Node): number {
  // Events without a cost of their own can still wait for handshakes.
  return eventCpuUs(node) || node.costFactor;
}

/** Removes the events that are using or waiting for a node's CPU from the kernel's queue, and returns them in order. */
export function suspendCpu(cluster: Cluster, node: Node): WaitingEvent[] {
  const { queue } = cluster.kernel;
  const { nowUs } = queue;
  if (node.busyUntilUs < nowUs) return [];
  node.busyUntilUs = nowUs;
  const cpuUs = eventCpuUs(node);
  return queue
    .pendingSlots((slot) => queue.node[slot] === node.id && (queue.kind[slot]! & PROCESSED) !== 0)
    .map((slot) => {
      const kind = queue.kind[slot]!;
      const remainingUs = queue.time[slot]! - nowUs;
      const ownUs = Math.min(remainingUs, cpuUs);
      const payload = queue.payload[slot];
      const event: WaitingEvent = {
        kind,
        node: node.id,
        peer: queue.peer[slot]!,
        tag: queue.tag[slot]!,
        extra: queue.extra[slot]!,
        cause: queue.cause[slot]!,
        // When the message was queued for the CPU, its whole expected wait and CPU time were added to its `queuedUs`
        // and `cpuUs` fields. It is now leaving the queue early, so subtract the time that has not elapsed. `requeue`
        // adds the new remaining time later.
        payload: isMessage(kind) ? addReceiverTime(payload as Message, ownUs - remainingUs, -ownUs) : payload,
        dueUs: nowUs,
        arrivalUs: queue.scheduledAtUs[slot]!,
        remainingCpuUnits: remainingUs / cpuUnitUs(node),
      };
      unregister(cluster, node, slot, kind, event.tag, event.extra);
      queue.cancel(slot);
      return event;
    });
}

/**
 * Puts events back into the kernel's queue after a node resumes or its CPU speed changes. If an event was already
 * queued for the CPU, its completion time is recomputed for the node's current speed.
 */
export function requeue(cluster: Cluster, node: Node, events: readonly WaitingEvent[]): void {
  if (events.length === 0) return;
  const { queue } = cluster.kernel;
  const { nowUs } = queue;
  const cpuUs = eventCpuUs(node);
  // Preserve the order of arrival. If another event for this node is already due at the current time, insert the
  // requeued events that are also due now ahead of it.
  const tied = queue.firstDueNow(node.id);
  const tiedRank = tied === undefined ? undefined : queue.sequence[tied]!;
  events.forEach((event, index) => {
    const { kind, peer, tag, extra, cause, dueUs, remainingCpuUnits = 0 } = event;
    const remainingUs = Math.round(remainingCpuUnits * cpuUnitUs(node));
    const ownUs = Math.min(remainingUs, cpuUs);
    const payload = isMessage(kind)
      ? addWait(event.payload as Message, kind, nowUs - dueUs + remainingUs - ownUs, ownUs)
      : event.payload;
    const slot =
      tiedRank === undefined || remainingUs > 0
        ? queue.schedule(nowUs + remainingUs, kind, node.id, peer, tag, extra, cause, payload)
        : queue.scheduleRanked(nowUs, tiedRank - 1 + (index + 1) / (events.length + 1), {
            ...event,
            payload,
          });
    queue.scheduledAtUs[slot] = event.arrivalUs;
    register(cluster, node, slot, kind, tag, extra);
    node.busyUntilUs = Math.max(node.busyUntilUs, nowUs + remainingUs);
    if (remainingUs > 0) markUsed(cluster, node, "cost");
  });
}

/**
 * Adds two durations to a message's timing fields: the time that the message waits at its receiver (`waitUs`), and the
 * CPU time still needed to handle it (`cpuUs`).
 */
function addWait(message: Message, kind: number, waitUs: number, cpuUs: number): Message | ClientRequest {
  const timed = addReceiverTime(message, waitUs, cpuUs);
  // Mark a request that arrived during the pause by setting `pausedUs`. The simulator has already counted such a
  // request in the node's arrival metrics (see `holdRequest`), and the mark prevents it from being counted twice.
  // Requests with the `PROCESSED` flag were already in the CPU queue and have not been counted, so leave them unmarked.
  if (timed.kind !== "Request" || (kind & PROCESSED) !== 0) return timed;
  const request = timed as ClientRequest;
  return withFields(request, { pausedUs: (request.pausedUs ?? 0) + waitUs });
}

function isMessage(kind: number): boolean {
  return kindOf(kind) === EventKind.deliver;
}
