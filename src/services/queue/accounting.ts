/** A snapshot of a queue at a crash, from which its measures are computed while it is down. */
import { countLeading } from "../../base/index.ts";
import type { Durable } from "../../runtime/index.ts";
import { deadLettersOnDisk } from "./dead-letters.ts";
import { atMostOnceDeliveries } from "./deliveries.ts";
import { queueMeasures } from "./measures.ts";
import { messagesOnDisk } from "./messages.ts";
import type { QueueOptions } from "./options.ts";
import type { Message, QueueState } from "./state.ts";

export interface QueueAccounting {
  readonly options: QueueOptions;
  /** The ids of the messages that have never been delivered. */
  readonly undelivered: readonly number[];
  /** The enqueue times of the messages that a restart will restore, in ascending order, in microseconds. */
  readonly enqueueTimesUs: readonly number[];
  /** The ids of the messages that were acknowledged or dropped, but are still on disk because their removal was not synced. */
  readonly removed: readonly number[];
  /** The entries of `enqueueTimesUs` that belong to the messages in `removed`. */
  readonly removedUs: readonly number[];
  readonly deadLetters: number;
  /** The number of waiting messages and dead letters that were acknowledged to their producers but were not on disk. */
  readonly lost: number;
  /**
   * The value of the `unconfirmed` measure (at-most-once deliveries that got no response), plus the at-most-once
   * deliveries in flight at the crash.
   */
  readonly unconfirmed: number;
  /** The number of messages that were in flight to a consumer and not on disk. */
  readonly interrupted: number;
}

export function saveAccounting(state: QueueState, durable: Durable): QueueAccounting {
  const { options, messages, deadLetterQueue, unsynced, syncing } = state;
  const onDisk = messagesOnDisk(durable);
  const ids = new Set(onDisk.map(({ id }) => id));
  const unacknowledged = new Set([...unsynced, ...syncing].map(({ request }) => request.operationId));
  const held = messages.items.filter((message) => message !== undefined);
  const deadLetters = deadLettersOnDisk(durable);
  // A redrive returns dead letters to the queue. A crash undoes a redrive that is not on disk yet, so its messages
  // become dead letters again.
  const deadOnDisk = new Set(deadLetters.map(({ operationId }) => operationId));
  const notOnDisk = held
    .filter((one) => one.where !== "done" && !ids.has(one.id) && !unacknowledged.has(one.operationId))
    .filter((one) => !(one.isRedriven && deadOnDisk.has(one.operationId)));
  // A message in flight does not count as lost, because its consumer may still process it.
  const lost = notOnDisk.filter(({ where }) => where !== "out");
  const pending = new Set(
    held.filter((one) => one.where !== "done" && one.wasRemoved !== true).map(({ id }) => id),
  );
  // If a message's move to the dead-letter queue is not on disk yet, the restart returns it to the queue, so it does
  // not count as removed.
  const deadLettered = new Set(deadLetterQueue.map(({ operationId }) => operationId));
  const removed = new Set(
    onDisk.filter((one) => !pending.has(one.id) && !deadLettered.has(one.operationId)).map(({ id }) => id),
  );
  const restored = options.delivery === "at-most-once" ? onDisk.filter(({ id }) => pending.has(id)) : onDisk;
  return {
    options,
    removed: Array.from(removed),
    removedUs: timesOf(restored.filter(({ id }) => removed.has(id))),
    undelivered: held.filter(({ deliveries }) => deliveries === 0).map(({ id }) => id),
    enqueueTimesUs: timesOf(restored),
    deadLetters: deadLetters.length,
    lost: lost.length + (options.durable ? 0 : deadLetterQueue.length),
    unconfirmed: queueMeasures.unconfirmed.of(state, 0) + atMostOnceDeliveries(state).length,
    interrupted: notOnDisk.length - lost.length,
  };
}

function timesOf(messages: readonly Message[]): number[] {
  return messages.map(({ storedUs }) => storedUs).sort((one, other) => one - other);
}

/**
 * Returns the measures of a queue that is down. Every message on disk waits until the restart, unless its TTL expires
 * first.
 */
export function measureDownQueue(accounting: QueueAccounting, nowUs: number): readonly number[] {
  const { options, enqueueTimesUs, removedUs, deadLetters, lost, unconfirmed, interrupted } = accounting;
  const expiredOf = (timesUs: readonly number[]): number =>
    countLeading(timesUs.length, (index) => nowUs - timesUs[index]! > options.ttl);
  const dropped = expiredOf(enqueueTimesUs);
  const pastDelay = countLeading(
    enqueueTimesUs.length,
    (index) => nowUs - enqueueTimesUs[index]! >= options.deliveryDelay,
  );
  const due = Math.max(0, pastDelay - dropped);
  const age = dropped === enqueueTimesUs.length ? 0 : nowUs - enqueueTimesUs[dropped]!;
  const values: Partial<Record<string, number>> = {
    dropped: dropped - expiredOf(removedUs),
    lost,
    unconfirmed,
    interrupted,
    "queue-length": enqueueTimesUs.length - dropped,
    due,
    limit: options.maxLength === Infinity ? 0 : options.maxLength,
    "dead-letters": deadLetters,
    age,
    "unacknowledged age": Math.max(0, age - options.deliveryDelay),
  } satisfies Partial<Record<keyof typeof queueMeasures, number>>;
  return Object.keys(queueMeasures).map((name) => values[name] ?? 0);
}
