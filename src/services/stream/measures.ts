import { valueAt } from "../../base/index.ts";
import type { Measure } from "../../runtime/index.ts";
import { deliveriesInFlight, type ConsumerGroup } from "./consumer-group.ts";
import type { LogRecord } from "./partition-log.ts";
import { countFrom, countLost, countAbandoned, firstOffset, type StreamState } from "./state.ts";

type Measured = Omit<Measure, "of"> & { of(state: StreamState, nowUs: number): number };
type GroupMeasure = (state: StreamState, group: ConsumerGroup, nowUs: number) => number;

const counter = (description: string, of: Measured["of"]): Measured => ({ kind: "counter", description, of });
const gauge = (description: string, of: Measured["of"]): Measured => ({ kind: "gauge", description, of });
const sumOfGroups =
  (of: GroupMeasure): Measured["of"] =>
  (state, nowUs) =>
    state.groups.reduce((sum, group) => sum + of(state, group, nowUs), 0);
const maxOfGroups =
  (of: GroupMeasure): Measured["of"] =>
  (state, nowUs) =>
    state.groups.reduce((max, group) => Math.max(max, of(state, group, nowUs)), 0);
const groupCounter = (description: string, of: (group: ConsumerGroup) => number): Measured =>
  counter(
    description,
    sumOfGroups((_, group) => of(group)),
  );
const edgeCounter = (description: string, field: "delivered" | "redelivered"): Measured =>
  counter(description, ({ rpc }) => rpc.edges.reduce((sum, edge) => sum + edge[field], 0));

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
  unsupported: {
    kind: "counter",
    description: "reads, which a stream refuses",
    of: ({ unsupported }) => unsupported,
  },
  delivered: edgeCounter("messages sent to consumers, including redeliveries", "delivered"),
  redelivered: edgeCounter("messages redelivered", "redelivered"),
  processed: groupCounter("messages that a consumer has processed", ({ processed }) => processed),
  finished: {
    ...groupCounter("processed messages, each counted once per group", ({ finished }) => finished),
    role: "completed",
  },
  lost: {
    ...counter(
      "messages that expired or were lost in a crash before a group received them, or that it skipped",
      sumOfGroups(countLost),
    ),
    role: "dropped",
  },
  "max-lost": {
    ...counter("messages lost by the group that lost the most", (state, nowUs) =>
      state.groups.length === 0 ? (state.replication?.truncated ?? 0) : maxOfGroups(countLost)(state, nowUs),
    ),
    outcome: "lost",
  },
  truncated: counter(
    "acknowledged or committed messages that a new leader lacked",
    ({ replication }) => replication?.truncated ?? 0,
  ),
  unconfirmed: {
    ...gauge(
      "deliveries that were abandoned without a response, and whose message was already committed or has expired",
      sumOfGroups(countAbandoned),
    ),
    outcome: "unconfirmed",
  },
  rebalances: groupCounter(
    "rebalances caused by consumers joining or leaving",
    ({ rebalances }) => rebalances,
  ),
  "consumer-lag": gauge(
    "retained messages not yet processed by the group that is furthest behind",
    maxOfGroups(
      (state, group, nowUs) => countFrom(state, group, "processedUpTo", nowUs) + countUnfetched(state),
    ),
  ),
  age: {
    ...gauge("age of the oldest unprocessed message, µs", maxOfGroups(oldestAgeUs)),
    role: "lag",
  },
  "queue-length": {
    ...gauge(
      "messages that have yet to be sent to a consumer",
      sumOfGroups((state, group, nowUs) => countFrom(state, group, "next", nowUs) + countUnfetched(state)),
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
  return all.map(({ of }) => of(state, nowUs));
}

/**
 * Returns the backlog of the consumer group that is furthest behind in time. Implements
 * `Program.forwarding.undelivered`.
 *
 * - `count` is the number of the group's messages that are unsent or in flight.
 * - `sinceUs` is the time at which the group's oldest unprocessed message was appended.
 */
export function undeliveredOf(state: StreamState, nowUs: number): { count: number; sinceUs: number } {
  return state.groups
    .map((group) => ({
      count: countFrom(state, group, "next", nowUs) + deliveriesInFlight(group) + countUnfetched(state),
      sinceUs: nowUs - oldestAgeUs(state, group, nowUs),
    }))
    .reduce((worst, one) => (one.sinceUs < worst.sinceUs ? one : worst), { count: 0, sinceUs: Infinity });
}

/** Counts the unsent messages of the groups that deliver to a system. If none does, counts those of all groups. */
export function queueLengthOf(state: StreamState, consumer: string, nowUs: number): number {
  const own = state.groups.filter(({ options }) => options.consumer === consumer);
  return (own.length > 0 ? own : state.groups).reduce(
    (sum, group) => sum + countFrom(state, group, "next", nowUs),
    0,
  );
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
function oldestAgeUs(state: StreamState, { processedUpTo, behind }: ConsumerGroup, nowUs: number): number {
  let atUs = nowUs;
  for (const partition of behind) {
    const offset = Math.max(firstOffset(state, partition, nowUs), processedUpTo[partition]!);
    atUs = Math.min(atUs, valueAt(state.logs[partition]!.messages, offset)?.atUs ?? nowUs);
  }
  for (const [first] of state.replication?.unfetched ?? [])
    atUs = Math.min(atUs, first?.[1].record.atUs ?? nowUs);
  return nowUs - atUs;
}

/** Counts the acknowledged messages that consumers cannot read yet, such as those above a stalled high watermark. */
function countUnfetched({ replication }: StreamState): number {
  return replication?.unfetched.reduce((count, { size }) => count + size, 0) ?? 0;
}
