import { valueAt } from "../../base/index.ts";
import type { Measure } from "../../runtime/index.ts";
import { deliveriesInFlight, type ConsumerGroup } from "./consumer-group.ts";
import type { LogRecord } from "./partition-log.ts";
import { countFrom, countLost, countAbandoned, retainedOffsets, type StreamState } from "./state.ts";

/**
 * A counter or gauge of a stream. The method `of` computes its value. A caller that has already computed the oldest
 * retained offset of each partition can pass those offsets as `firsts`.
 */
type Measured = Omit<Measure, "of"> & {
  of(state: StreamState, nowUs: number, firsts?: readonly number[]): number;
};
type Compute = (state: StreamState, firsts: readonly number[], nowUs: number) => number;

const measured = (kind: Measure["kind"], description: string, compute: Compute): Measured => ({
  kind,
  description,
  of: (state, nowUs, firstOffsets = retainedOffsets(state, nowUs)) => compute(state, firstOffsets, nowUs),
});
const gauge = (description: string, compute: Compute): Measured => measured("gauge", description, compute);
const groupCounter = (
  description: string,
  of: (group: ConsumerGroup, firsts: readonly number[]) => number,
): Measured =>
  measured("counter", description, ({ groups }, firstOffsets) =>
    groups.reduce((sum, group) => sum + of(group, firstOffsets), 0),
  );
const edgeCounter = (description: string, field: "delivered" | "redelivered"): Measured =>
  measured("counter", description, ({ rpc }) => rpc.edges.reduce((sum, edge) => sum + edge[field], 0));

/** The counters and gauges of a stream, aggregated over its groups. */
export const streamMeasures = {
  arrived: {
    kind: "counter",
    description: "requests that arrived, including retries",
    whilePaused: "arrivals",
    of: ({ arrived }) => arrived,
  },
  "arrived-retries": {
    kind: "counter",
    description: "arrivals that were retries",
    whilePaused: "retries",
    of: ({ repeated }) => repeated,
  },
  delivered: edgeCounter("messages sent to consumers, including redeliveries", "delivered"),
  redelivered: edgeCounter("messages redelivered", "redelivered"),
  processed: groupCounter("messages that a consumer has processed", ({ processed }) => processed),
  finished: {
    ...groupCounter("processed messages, each counted once per group", ({ finished }) => finished),
    role: "completed",
  },
  lost: {
    ...groupCounter(
      "messages that expired or were lost in a crash before a group received them, or that it skipped",
      countLost,
    ),
    role: "dropped",
  },
  "max-lost": {
    ...measured("counter", "messages lost by the group that lost the most", ({ groups }, firstOffsets) =>
      Math.max(0, ...groups.map((group) => countLost(group, firstOffsets))),
    ),
    outcome: "lost",
  },
  unconfirmed: {
    ...gauge(
      "deliveries that were abandoned without a response, and whose message was already committed or has expired",
      ({ groups }, firstOffsets) =>
        groups.reduce((sum, group) => sum + countAbandoned(group, firstOffsets), 0),
    ),
    outcome: "unconfirmed",
  },
  rebalances: groupCounter(
    "rebalances caused by consumers joining or leaving",
    ({ rebalances }) => rebalances,
  ),
  "consumer-lag": gauge(
    "retained messages not yet processed by the group that is furthest behind",
    (state, firstOffsets) =>
      Math.max(0, ...state.groups.map((group) => countFrom(state, group.processedUpTo, firstOffsets))),
  ),
  age: {
    ...gauge("age of the oldest unprocessed message, µs", (state, firstOffsets, nowUs) =>
      Math.max(0, ...state.groups.map((group) => oldestAgeUs(state, group, firstOffsets, nowUs))),
    ),
    role: "lag",
  },
  "queue-length": {
    ...gauge("messages that have yet to be sent to a consumer", (state, firstOffsets) =>
      state.groups.reduce((sum, { next }) => sum + countFrom(state, next, firstOffsets), 0),
    ),
    role: "backlog",
    whilePaused: "requests",
  },
  active: {
    ...gauge("messages that consumers are processing", ({ groups }) =>
      groups.reduce((sum, group) => sum + deliveriesInFlight(group), 0),
    ),
    role: "in-flight",
  },
  concurrency: gauge("maximum number of messages in flight at consumers", ({ groups, logs }) =>
    groups.reduce((sum, { options }) => sum + options.maxPollRecords * logs.length, 0),
  ),
} satisfies Readonly<Record<string, Measured>>;

const all: readonly Measured[] = Object.values(streamMeasures);

export function measureStream(state: StreamState, nowUs: number): readonly number[] {
  const firstOffsets = retainedOffsets(state, nowUs);
  return all.map(({ of }) => of(state, nowUs, firstOffsets));
}

/**
 * Returns the backlog of the consumer group that is furthest behind in time. Implements
 * `Program.forwarding.undelivered`.
 *
 * - `count` is the number of the group's messages that are unsent or in flight.
 * - `sinceUs` is the time at which the group's oldest unprocessed message was appended.
 */
export function undeliveredOf(state: StreamState, nowUs: number): { count: number; sinceUs: number } {
  const firstOffsets = retainedOffsets(state, nowUs);
  return state.groups
    .map((group) => ({
      count: countFrom(state, group.next, firstOffsets) + deliveriesInFlight(group),
      sinceUs: nowUs - oldestAgeUs(state, group, firstOffsets, nowUs),
    }))
    .reduce((worst, one) => (one.sinceUs < worst.sinceUs ? one : worst), { count: 0, sinceUs: Infinity });
}

/** Returns the unsent messages of the group that has the most, among the groups that poll one record at a time. */
export function orderedBacklog({ logs, groups }: StreamState): LogRecord[] {
  const backlogs = groups
    .filter(({ options }) => options.maxPollRecords === 1)
    .map(({ next }) =>
      logs.flatMap(({ messages, first }, partition) => {
        const from = Math.max(first, next[partition]!);
        return Array.from({ length: messages.length - from }, (_, at) => valueAt(messages, from + at)!);
      }),
    );
  return backlogs.sort((a, b) => b.length - a.length)[0] ?? [];
}

/** Returns the age of the oldest message that a group has not processed, or 0 if there is none. */
function oldestAgeUs(
  { logs }: StreamState,
  { processedUpTo }: ConsumerGroup,
  firstOffsets: readonly number[],
  nowUs: number,
): number {
  let atUs = nowUs;
  logs.forEach(({ messages }, partition) => {
    const offset = Math.max(firstOffsets[partition]!, processedUpTo[partition]!);
    if (offset < messages.length) atUs = Math.min(atUs, valueAt(messages, offset)!.atUs);
  });
  return nowUs - atUs;
}
