import { createFifo, dequeue, enqueue, type Fifo } from "../../base/index.ts";
import type { Consumer, QueueState } from "./state.ts";

/**
 * The free prefetch slots of all consumers, in the order in which new deliveries will take them. When several slots of
 * a consumer are released together, they are stored as one entry with a count. The cost of suspending and resuming a
 * consumer therefore does not depend on `prefetch`. Plain data.
 */
export interface FreeSlots {
  /**
   * The number of prefetch slots, across all consumers, that have been used at least once. Deliveries first take the
   * unused slots, in round-robin order across consumers. Only then do they reuse the slots in `released`.
   */
  everUsed: number;
  readonly released: Fifo<{ readonly consumer: number; count: number }>;
}

export function createFreeSlots(): FreeSlots {
  return { everUsed: 0, released: createFifo() };
}

export function releaseSlots({ freeSlots }: QueueState, consumer: number, count: number): void {
  if (count > 0) enqueue(freeSlots.released, { consumer, count });
}

/** Returns whether a consumer may get new messages. */
export function isAvailable({ isListed, isSuspended }: Consumer): boolean {
  return isListed && !isSuspended;
}

/**
 * Returns the index of the consumer that gets the next delivery, or undefined if no consumer has a free prefetch slot.
 * Unavailable consumers are skipped, and their free slots are set aside in `withheld` until they resume.
 */
export function nextConsumer({ freeSlots, consumers, options, triggered }: QueueState): number | undefined {
  for (; freeSlots.everUsed < options.prefetch * consumers.length; freeSlots.everUsed++) {
    const index = freeSlots.everUsed % consumers.length;
    if (isAvailable(consumers[index]!)) return index;
    consumers[index]!.withheld++;
    triggered.prefetch = true;
  }
  const { released } = freeSlots;
  for (; released.head < released.items.length; dequeue(released)) {
    const { consumer, count } = released.items[released.head]!;
    if (isAvailable(consumers[consumer]!)) return consumer;
    consumers[consumer]!.withheld += count;
    triggered.prefetch = true;
  }
  return undefined;
}

/** Takes the slot that `nextConsumer` found. */
export function takeSlot({ freeSlots, consumers, options }: QueueState): void {
  const { released } = freeSlots;
  if (freeSlots.everUsed < options.prefetch * consumers.length) freeSlots.everUsed++;
  else if (--released.items[released.head]!.count === 0) dequeue(released);
}
