import type { Cluster } from "../cluster.ts";
import { endOf, connectionIdOf, dropReasonOf } from "../network/connection-table.ts";
import { EventKind } from "../event-kind.ts";
import type { MessageFault } from "./fault.ts";
import { DropReason } from "../network/network.ts";
import { resolveNodes } from "./select-nodes.ts";

/**
 * Drops or delays messages in flight. A dropped message is lost at the time it would have arrived. A delayed message
 * arrives later by the given duration, even on a FIFO link. The fault consumes no random numbers and preserves a
 * message's order among simultaneous events, so it does not change any other random sample.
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
