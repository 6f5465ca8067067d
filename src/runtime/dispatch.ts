import type { Cluster } from "./cluster.ts";
import { connectionIdOf } from "./network/connection-table.ts";
import { acknowledge, deliverDisconnect, receivePacket } from "./network/connections.ts";
import { eventCpuUs } from "./node/cpu-queue.ts";
import { completeSync, flushInterval, format } from "./node/disk.ts";
import { ARRIVED, EventKind, kindOf, PROCESSED } from "./event-kind.ts";
import { applyFault } from "./faults/fault-effects.ts";
import type { FaultPayload } from "./faults/fault-schedule.ts";
import { respondToHeartbeat, isHeartbeat } from "./program/heartbeat.ts";
import { recordMessageOutcome } from "./network/message-outcome.ts";
import { DropReason } from "./network/network.ts";
import type { Node } from "./node/node.ts";
import type { Message, NodeId } from "./program/program.ts";
import {
  addReceiverTime,
  countCpuRequest,
  countDelayed,
  holdRequest,
  wasHeld,
  withoutRecounting,
} from "./recording/samples.ts";
import { register, unregister } from "./node/timers.ts";
import { markUsed } from "./faults/unused-faults.ts";

/**
 * Pops and handles one event that is due by `untilUs`. Returns false if there is none. Returns true even if the event
 * has to be postponed, for example because its node is paused or its CPU is busy.
 */
export function dispatchNextEvent(cluster: Cluster, untilUs: number): boolean {
  const queue = cluster.kernel.queue;
  const slot = queue.pop(untilUs);
  if (slot < 0) return false;
  const kind = queue.kind[slot]!;
  const nodeId = queue.node[slot]!;
  const peer = queue.peer[slot]!;
  const tag = queue.tag[slot]!;
  const extra = queue.extra[slot]!;
  const cause = queue.cause[slot]!;
  const payload = queue.payload[slot];
  queue.release(slot);
  if (kind === EventKind.fault) {
    cluster.kernel.record(kind, nodeId, peer, tag, cause, payload);
    applyFault(cluster, payload as FaultPayload);
    return true;
  }
  cluster.samples.beforeChange(nodeId, queue.nowUs);
  cluster.lastNode = nodeId;
  // Fast path for the most common event, a message that can be delivered immediately. It is about 10% faster than the
  // general path below.
  const context = cluster.contexts[nodeId]!;
  if (
    kind === EventKind.deliver &&
    extra === 0 &&
    context.status === "up" &&
    context.costUs === 0 &&
    !waitsForHandshakes(cluster, nodeId) &&
    cluster.network.conditions.length === 0 &&
    !isHeartbeat(payload as Message)
  ) {
    recordMessageOutcome(cluster, kind, nodeId, peer, tag, cause, payload);
    context.program.onMessage(context.state, peer, payload as Message, context);
    if (cluster.checksInvariants) cluster.checkInvariants(cluster.nodes[nodeId]!);
    return true;
  }
  const node = cluster.nodes[nodeId]!;
  const hasWaited =
    kindOf(kind) === EventKind.deliver && ((kind & ARRIVED) !== 0 || extra === DropReason.crash);
  const arrivalUs = hasWaited ? queue.scheduledAtUs[slot]! : queue.nowUs;
  countCpuRequest(node, kind, payload, -1);
  if (kind !== EventKind.deliver) unregister(cluster, node, slot, kind, tag, extra);
  if (connectionIdOf(extra) > 0 && (kind === EventKind.deliver || kind === EventKind.disconnect)) {
    const packet = { slot, kind, node: nodeId, peer, tag, extra, cause, payload };
    if (receivePacket(cluster, cluster.connections!, packet)) return true;
  }
  const needsCpu = (kind & PROCESSED) === 0 && (node.costUs > 0 || waitsForHandshakes(cluster, nodeId));
  if (node.status === "paused" || needsCpu) {
    if (deferIfBusy(cluster, node, kind, peer, tag, extra, cause, payload, arrivalUs)) return true;
  }
  if ((kind & PROCESSED) !== 0) node.cpuUsedUs += eventCpuUs(node);
  handle(cluster, kind, node, peer, tag, extra, cause, payload);
  if (hasWaited) cluster.kernel.trace.recordWait(queue.nowUs - arrivalUs);
  return true;
}

function handle(
  cluster: Cluster,
  queued: number,
  node: Node,
  peer: number,
  tag: number,
  extra: number,
  cause: number,
  payload: unknown,
): void {
  const context = cluster.contexts[node.id]!;
  const { kernel } = cluster;
  const kind = kindOf(queued);
  switch (kind) {
    case EventKind.deliver: {
      const outcome = messageOutcomeOf(cluster, queued, node, peer, extra);
      recordMessageOutcome(cluster, outcome, node.id, peer, tag, cause, payload);
      if (outcome !== EventKind.deliver) return;
      const message = payload as Message;
      if (connectionIdOf(extra) > 0)
        acknowledge(cluster, cluster.connections!, peer, node.id, extra, message);
      if (isHeartbeat(message)) respondToHeartbeat(node, peer, message);
      else if (wasHeld(message)) deliverHeld(node, peer, message, cluster);
      else node.program.onMessage(node.state, peer, message, context);
      break;
    }
    case EventKind.timer: {
      kernel.record(kind, node.id, peer, tag, cause, payload);
      const name = cluster.tagNames[tag]!;
      node.firedTimerMask |= 1 << node.program.timers.indexOf(name);
      node.program.onTimer(node.state, name, context, extra);
      break;
    }
    case EventKind.disk:
      kernel.record(kind, node.id, peer, tag, cause, payload);
      if ((queued & ARRIVED) === 0) completeSync(node.disk, flushInterval(cluster, node));
      node.program.disk?.onDisk?.(node.state, extra, context);
      break;
    case EventKind.io:
      kernel.record(kind, node.id, peer, tag, cause, undefined);
      node.device!.onIo(cluster, node, extra, payload);
      break;
    case EventKind.disconnect:
      if (node.status === "down") return;
      kernel.record(kind, node.id, peer, tag, cause, undefined);
      deliverDisconnect(cluster, node, peer, tag, extra);
      break;
    default:
      kernel.record(kind, node.id, peer, tag, cause, payload);
      if (node.program.disk?.formatDisk !== undefined)
        format(node.disk, node.program.disk.formatDisk(node.spec.options, context));
      node.state = node.program.init(node.spec.options, context);
  }
  cluster.checkInvariants(node);
}

function deliverHeld(node: Node, from: NodeId, message: Message, { contexts, nowUs }: Cluster): void {
  withoutRecounting(node, nowUs, () => node.program.onMessage(node.state, from, message, contexts[node.id]!));
}

/**
 * Decides whether a message is delivered or dropped, and returns the `EventKind` to record: `deliver` or one of the
 * drop kinds. A message that has already reached its node (`ARRIVED`) is always delivered.
 */
function messageOutcomeOf(
  { network }: Cluster,
  queued: number,
  node: Node,
  from: NodeId,
  dropReason: number,
): EventKind {
  if ((queued & ARRIVED) !== 0) return EventKind.deliver;
  if (dropReason === DropReason.crash) return EventKind.dropDown;
  if (dropReason === DropReason.loss) return EventKind.dropLoss;
  if (dropReason === DropReason.cut) return EventKind.dropCut;
  if (dropReason === DropReason.overflow) return EventKind.dropOverflow;
  if (dropReason === DropReason.closed) return EventKind.dropClosed;
  if (dropReason === DropReason.fault) return EventKind.dropFault;
  if (network.conditions.length > 0 && network.isBlocked(from, node.id)) return EventKind.dropCut;
  return node.status === "down" ? EventKind.dropDown : EventKind.deliver;
}

/** Returns whether a node's CPU is busy with handshakes, which delay even the events that take no CPU time. */
function waitsForHandshakes(cluster: Cluster, id: number): boolean {
  return (
    cluster.connections?.transport !== undefined &&
    cluster.nodes[id]!.busyUntilUs >= Math.max(1, cluster.nowUs)
  );
}

/** Defers the event if its node is paused or it needs CPU time. Returns true if it was deferred. */
function deferIfBusy(
  cluster: Cluster,
  node: Node,
  kind: number,
  peer: number,
  tag: number,
  extra: number,
  cause: number,
  payload: unknown,
  arrivalUs: number,
): boolean {
  if (node.status === "down" || kind === EventKind.start) return false;
  let queued = kind;
  if (kind === EventKind.deliver) {
    if (messageOutcomeOf(cluster, kind, node, peer, extra) !== EventKind.deliver) return false;
    queued |= ARRIVED;
    if (node.status === "paused" || node.busyUntilUs > cluster.nowUs) countDelayed(node, payload as Message);
  } else if (kind === EventKind.disconnect) {
    queued |= ARRIVED;
  } else if (kind === EventKind.disk) {
    // A disk sync has just finished. The disk keeps working while the node is paused or busy, so complete the sync
    // immediately. Only the notification to the program is deferred.
    completeSync(node.disk, flushInterval(cluster, node));
    queued |= ARRIVED;
  }
  if (node.status === "paused") {
    markUsed(cluster, node, "paused");
    if (kind === EventKind.deliver) holdRequest(node, payload as Message, cluster.nowUs);
    node.backlog.push({
      kind: queued,
      node: node.id,
      peer,
      tag,
      extra,
      cause,
      payload,
      dueUs: cluster.nowUs,
      arrivalUs,
    });
    return true;
  }
  // `cpuPerEvent` is the cost of the program's handlers.
  if (kind === EventKind.io) return false;
  const queue = cluster.kernel.queue;
  markUsed(cluster, node, "cost");
  const waitUs = Math.max(0, node.busyUntilUs - queue.nowUs);
  const cpuUs = eventCpuUs(node);
  node.busyUntilUs = queue.nowUs + waitUs + cpuUs;
  if (kind === EventKind.timer && waitUs > 0) node.hadQueuedTimer = true;
  const timed =
    kindOf(kind) === EventKind.deliver ? addReceiverTime(payload as Message, waitUs, cpuUs) : payload;
  const slot = queue.schedule(node.busyUntilUs, queued | PROCESSED, node.id, peer, tag, extra, cause, timed);
  queue.scheduledAtUs[slot] = arrivalUs;
  register(cluster, node, slot, kind, tag, extra);
  countCpuRequest(node, queued | PROCESSED, payload, 1);
  return true;
}
