import { fifoLength } from "../../base/index.ts";
import type { Measure } from "../../runtime/index.ts";
import type { QueueState } from "./state.ts";

type Measured = Omit<Measure, "of"> & { of(state: QueueState, nowUs: number): number };

const counter = (description: string, of: Measured["of"]): Measured => ({ kind: "counter", description, of });
const gauge = (description: string, of: Measured["of"]): Measured => ({ kind: "gauge", description, of });

/** The counters and gauges of a queue. */
export const queueMeasures = {
  arrived: {
    ...counter("requests that arrived, including retries", ({ counts }) => counts.arrived),
    whilePaused: "arrivals",
  },
  repeated: {
    ...counter("arrivals that were retries", ({ counts }) => counts.repeated),
    whilePaused: "retries",
  },
  acknowledged: counter("messages that a consumer has acknowledged", ({ counts }) => counts.acknowledged),
  processed: counter(
    "deliveries that a consumer completed, including late ones",
    ({ counts }) => counts.processed,
  ),
  finished: {
    ...counter(
      "messages that were both processed and acknowledged, each counted once",
      ({ options, counts }) => (options.delivery === "at-most-once" ? counts.processed : counts.acknowledged),
    ),
    role: "completed",
  },
  redelivered: counter(
    "deliveries of messages that had been delivered before",
    ({ counts }) => counts.redelivered,
  ),
  rejected: counter("deliveries that ended with an error", ({ counts }) => counts.rejected),
  unanswered: counter("deliveries that timed out", ({ counts }) => counts.expired),
  refused: {
    ...counter("messages rejected because the queue was full", ({ counts }) => counts.refused),
    role: "dropped",
    outcome: "refused",
  },
  dropped: {
    ...counter(
      "messages dropped because the queue was full or their TTL expired",
      ({ counts }) => counts.dropped,
    ),
    role: "dropped",
    outcome: "dropped",
  },
  lost: {
    ...counter(
      "messages acknowledged before delivery whose consumer failed or restarted, and waiting messages lost in a crash",
      ({ counts }) => counts.lost,
    ),
    role: "dropped",
    outcome: "lost",
  },
  unconfirmed: {
    ...gauge(
      "messages acknowledged before delivery that had no response when their visibility timeout expired or the queue crashed",
      ({ options, expiredDeliveries, counts }) =>
        counts.unconfirmed + (options.delivery === "at-most-once" ? expiredDeliveries.size : 0),
    ),
    outcome: "unconfirmed",
  },
  interrupted: {
    ...counter(
      "messages that a consumer had at a crash, and that were not on disk",
      ({ counts }) => counts.interrupted,
    ),
    outcome: "unconfirmed",
  },
  deduplicated: counter("duplicate messages dropped", ({ counts }) => counts.deduplicated),
  "queue-length": {
    ...gauge("messages waiting for delivery", ({ waiting }) => waiting),
    whilePaused: "requests",
  },
  due: {
    ...gauge("waiting messages whose delivery delay is over", ({ waiting, delayed }) => waiting - delayed),
    role: "backlog",
    whilePaused: "requests",
  },
  limit: gauge("maximum queue length, or 0 if unbounded", ({ options: { maxLength } }) =>
    maxLength === Infinity ? 0 : maxLength,
  ),
  out: gauge(
    "messages in flight at consumers",
    ({ deliveries }) => deliveries.items.length - deliveries.free.length,
  ),
  unacknowledged: {
    ...gauge(
      "delivered messages that have had no response and whose visibility timeout has not expired",
      ({ options, enqueuedUsById, waiting, awaitingResponse }) =>
        options.delivery === "at-most-once" ? awaitingResponse.size : enqueuedUsById.size - waiting,
    ),
    role: "in-flight",
  },
  blocked: {
    ...gauge("producers blocked by a full queue", ({ blocked }) => fifoLength(blocked)),
    role: "backlog",
  },
  "dead-letters": {
    ...gauge("messages that were dead-lettered", ({ deadLetterQueue }) => deadLetterQueue.length),
    role: "dropped",
    outcome: "dead-lettered",
  },
  age: gauge("age of the oldest message that is waiting or unacknowledged, µs", ({ enqueuedUsById }, nowUs) =>
    ageOfFirst(enqueuedUsById, nowUs),
  ),
  "unacknowledged age": {
    ...gauge(
      "time for which the oldest message, waiting or delivered, has been due, µs",
      ({ enqueuedUsById, awaitingResponse, options }, nowUs) =>
        Math.max(
          ageOfFirst(enqueuedUsById, nowUs) - options.deliveryDelay,
          ageOfFirst(awaitingResponse, nowUs),
        ),
    ),
    role: "lag",
  },
} satisfies Readonly<Record<string, Measured>>;

const all: readonly Measured[] = Object.values(queueMeasures);

export function measureQueue(state: QueueState, nowUs: number): readonly number[] {
  return all.map(({ of }) => of(state, nowUs));
}

function ageOfFirst(timesUs: ReadonlyMap<number, number>, nowUs: number): number {
  return nowUs - (timesUs.values().next().value ?? nowUs);
}
