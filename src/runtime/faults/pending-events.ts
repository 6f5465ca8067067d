import type { Cluster } from "../cluster.ts";
import { connectionIdOf, dropReasonOf, endOf } from "../network/connection-table.ts";
import { EventKind } from "../event-kind.ts";
import type { MessageFault, StepFault } from "./fault.ts";
import { DropReason } from "../network/network.ts";
import { resolveNodes } from "./select-nodes.ts";
import { markCopy } from "../network/message-outcome.ts";
import type { Message } from "../program/program.ts";

/**
 * Drops or delays messages in flight. A dropped message is lost at the time it would have arrived. A delayed message
 * arrives later by the given duration, and later messages can overtake it even on a FIFO link.
 *
 * The fault disturbs the rest of the run as little as possible. It draws no random numbers, and the message keeps its
 * rank for ordering events that occur at the same time.
 *
 * On a connection, a dropped message is retransmitted, and a delayed message holds up all others that have not yet
 * arrived (head-of-line blocking).
 *
 * @returns The kinds of the affected messages. Empty if no matching message is in flight.
 */
export function affectMessages(cluster: Cluster, fault: MessageFault): string[] {
  const { queue } = cluster.kernel;
  const slots = findInFlight(cluster, fault);
  for (const slot of slots) {
    if (fault.do === "delay-message") delay(cluster, slot, queue.time[slot]! + fault.byUs);
    else if (dropReasonOf(queue.extra[slot]!) === DropReason.none) queue.extra[slot]! |= DropReason.fault;
  }
  return slots.map((slot) => cluster.tagNames[queue.tag[slot]!]!);
}

function delay({ kernel: { queue }, connections }: Cluster, slot: number, timeUs: number): void {
  queue.postpone(slot, timeUs);
  const [from, to, id] = [queue.peer[slot]!, queue.node[slot]!, connectionIdOf(queue.extra[slot]!)];
  const connection = [connections?.at(from, to), connections?.at(to, from)].find((one) => one?.id === id);
  if (connection === undefined) return;
  const end = endOf(connection, from);
  end.resendUs = Math.max(end.resendUs, timeUs);
}

/** Returns the event queue slots of the matching messages, in send order. */
function findInFlight(cluster: Cluster, { from, to, sentUs, type, nth }: MessageFault): number[] {
  const { queue } = cluster.kernel;
  const senders = new Set(resolveNodes(cluster, from).map((node) => node.id));
  const receivers = new Set(resolveNodes(cluster, to).map((node) => node.id));
  const found = queue
    .pendingSlots(
      (slot) =>
        queue.kind[slot] === EventKind.deliver &&
        queue.extra[slot] !== DropReason.crash &&
        queue.scheduledAtUs[slot] === sentUs &&
        senders.has(queue.peer[slot]!) &&
        receivers.has(queue.node[slot]!) &&
        (type === undefined || cluster.tagNames[queue.tag[slot]!] === type),
    )
    .sort((a, b) => queue.sequence[a]! - queue.sequence[b]!);
  return nth === undefined ? found : found.slice(nth - 1, nth);
}

/**
 * Triggers a pending event now: a message arrives, a timer fires, or a sync completes. With `isCopy`, the message
 * arrives and also stays in flight.
 *
 * @returns The message kind, the timer name, or an empty string for a sync. Undefined if no matching event is pending.
 */
export function takeStep(cluster: Cluster, fault: StepFault): string | undefined {
  const { queue } = cluster.kernel;
  const slot = findSlot(cluster, fault);
  if (slot === undefined) return undefined;
  const { kind, node, peer, tag, extra, cause, payload } = queue;
  if (fault.do === "deliver" && fault.isCopy === true) {
    payload[slot] = markCopy(payload[slot] as Message, 1);
    queue.schedule(
      queue.nowUs,
      kind[slot]!,
      node[slot]!,
      peer[slot]!,
      tag[slot]!,
      extra[slot]!,
      cause[slot]!,
      payload[slot],
    );
  } else queue.postpone(slot, queue.nowUs);
  return cluster.tagNames[tag[slot]!] ?? "";
}

/** Returns the slot of the oldest matching event, or of the one that `nth` selects. */
function findSlot(cluster: Cluster, fault: StepFault): number | undefined {
  const { queue } = cluster.kernel;
  const idsOf = (selector: readonly string[]): ReadonlySet<number> =>
    new Set(resolveNodes(cluster, selector).map(({ id }) => id));
  const nodes = idsOf(fault.do === "deliver" ? fault.to : fault.nodes);
  const senders = fault.do === "deliver" ? idsOf(fault.from) : nodes;
  const kind = { deliver: EventKind.deliver, "fire-timer": EventKind.timer, sync: EventKind.disk }[fault.do];
  const name = fault.do === "deliver" ? fault.type : fault.do === "fire-timer" ? fault.timer : undefined;
  const slots = queue
    .pendingSlots(
      (slot) =>
        queue.kind[slot] === kind &&
        nodes.has(queue.node[slot]!) &&
        senders.has(queue.peer[slot]!) &&
        (name === undefined || cluster.tagNames[queue.tag[slot]!] === name) &&
        (fault.do !== "fire-timer" || queue.extra[slot] === fault.key),
    )
    .sort((a, b) => queue.sequence[a]! - queue.sequence[b]!);
  return slots[fault.do === "deliver" ? (fault.nth ?? 1) - 1 : 0];
}
