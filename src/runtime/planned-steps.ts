import type { Cluster } from "./cluster.ts";
import { markCopy } from "./network/duplicates.ts";
import { EventKind } from "./event-kind.ts";
import type { StepFault } from "./faults/fault.ts";
import type { Message } from "./program/program.ts";
import { resolveNodes } from "./faults/select-nodes.ts";

/**
 * Triggers a pending event now: a message arrives, a timer fires, or a sync completes. With `isCopy`, the message
 * arrives and also stays in flight. Returns the name of the event's tag, or undefined if no such event is pending.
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
