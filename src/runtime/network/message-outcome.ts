import { pushTo, valuesOf, withFields } from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";
import { ARRIVED, EventKind, kindOf } from "../event-kind.ts";
import type { ClientReply, ClientRequest, Message, NodeId } from "../program/program.ts";
import type { UnsentMessage } from "./connection-table.ts";

/** Records the outcome of a message: delivered, or dropped with a cause. */
export function recordMessageOutcome(
  cluster: Cluster,
  eventKind: EventKind,
  to: NodeId,
  from: NodeId,
  tag: number,
  cause: number,
  payload: unknown,
): void {
  cluster.kernel.record(eventKind, to, from, tag, cause, payload);
  cluster.arrivals[eventKind]!++;
  const { servers, usage } = cluster.recorder;
  if (
    (servers ?? usage) !== undefined &&
    eventKind === EventKind.deliver &&
    (payload as Message).kind === "Request"
  ) {
    servers?.onRequest(to, from, payload as ClientRequest);
    usage?.onRequest(cluster.nowUs, to, from, payload as ClientRequest);
  }
  if (eventKind !== EventKind.deliver && cluster.nodes[to]!.program.forwarding?.isAsync && isSuccess(payload))
    pushTo(cluster.recorder.droppedReplies, { from, to, id: payload.id });
}

function isSuccess(payload: unknown): payload is ClientReply {
  return (payload as ClientReply).kind === "Response" && (payload as ClientReply).outcome === "ok";
}

/**
 * Returns the IDs of calls from `caller` to `callee` that may have taken effect, or still may, without the caller
 * knowing. Implements `Context.callsInDoubt`.
 */
export function callsInDoubt(
  cluster: Cluster,
  caller: NodeId,
  callee: NodeId,
  isOwn: (session: number) => boolean,
): Set<number> {
  const ids = new Set<number>();
  for (const { from, to, id } of valuesOf(cluster.recorder.droppedReplies))
    if (from === callee && to === caller) ids.add(id);
  for (const { from, to, payload } of pendingMessages(cluster)) {
    const { kind, id, process } = payload as ClientRequest;
    // A request in flight may still take effect, so its call is in doubt. The exception is a request with `process`
    // set, which only one incarnation of the callee executes. This function is used after the callee is considered to
    // have failed, and a restarted callee ignores such a request.
    const isDeliverable = from === caller && to === callee && kind === "Request" && process === undefined;
    if (isDeliverable || (from === callee && to === caller && isSuccess(payload))) ids.add(id);
  }
  const { program, state } = cluster.nodes[callee]!;
  for (const held of state === undefined
    ? []
    : (program.forwarding?.pendingWrites?.(state, cluster.nowUs) ?? []))
    if (held.session !== undefined && isOwn(held.session)) ids.add(held.id!);
  return ids;
}

/**
 * A message that has been sent but not yet handled or dropped. It is not in the trace yet, because the trace records a
 * message only on delivery or when it is dropped.
 */
export interface PendingMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly tag: number;
  /** The event that sent the message. */
  readonly cause: number;
  /**
   * The earliest time at which the message can be handled or dropped. This is later than `arrivalUs` if the receiver is
   * busy or paused.
   */
  readonly dueUs: number;
  /** The time at which the message reached the receiving node, or is due to reach it. */
  readonly arrivalUs: number;
  /** True if the message has reached the receiving node and is waiting there because the node is busy or paused. */
  readonly isQueued: boolean;
  readonly payload: unknown;
}

/** Returns the messages in the network and those queued at a node, in the order of the events that sent them. */
export function pendingMessages({ kernel: { queue }, nodes, connections }: Cluster): PendingMessage[] {
  const pending: PendingMessage[] = [];
  queue.forEachPending((slot) => {
    const kind = queue.kind[slot]!;
    if (kindOf(kind) !== EventKind.deliver) return;
    const isQueued = (kind & ARRIVED) !== 0;
    pending.push({
      from: queue.peer[slot]!,
      to: queue.node[slot]!,
      tag: queue.tag[slot]!,
      cause: queue.cause[slot]!,
      dueUs: queue.time[slot]!,
      arrivalUs: (isQueued ? queue.scheduledAtUs : queue.time)[slot]!,
      isQueued,
      payload: queue.payload[slot],
    });
  });
  for (const { id, backlog } of nodes)
    for (const { kind, peer, tag, cause, arrivalUs, payload } of backlog)
      if (kindOf(kind) === EventKind.deliver)
        pending.push({
          from: peer,
          to: id,
          tag,
          cause,
          dueUs: queue.nowUs,
          arrivalUs,
          isQueued: true,
          payload,
        });
  const addUnsent = (from: NodeId, to: NodeId, { tag, cause, message: payload }: UnsentMessage): number =>
    pending.push({
      from,
      to,
      tag,
      cause,
      dueUs: queue.nowUs,
      arrivalUs: queue.nowUs,
      isQueued: false,
      payload,
    });
  for (const [{ node: from, unsent }, to] of connections?.backlogs() ?? [])
    for (const one of unsent!.items.slice(unsent!.head)) addUnsent(from, to, one);
  for (const one of connections?.transport?.unsent() ?? []) addUnsent(...one);
  return pending.sort((a, b) => a.cause - b.cause || a.to - b.to || a.dueUs - b.dueUs || a.tag - b.tag);
}

// The two copies of a duplicated request are marked, so that a server that rejects one copy can report `info`
// (indeterminate) instead of `fail`. In a history, `fail` means that the operation had no effect, but the other copy
// may still be executed.

/** Returns the message to deliver as one copy of a duplicated message. */
export function markCopy(message: Message, copy: 1 | 2): Message | ClientRequest {
  return message.kind === "Request" ? withFields(message as ClientRequest, { copy }) : message;
}

/**
 * Returns the history outcome for a request that failed: `info` (indeterminate) for a duplicated request other than a
 * read, because the other copy may succeed, and otherwise `fail`.
 */
export function failureOutcome({ f, copy }: ClientRequest): "fail" | "info" {
  return copy !== undefined && f !== "read" ? "info" : "fail";
}
