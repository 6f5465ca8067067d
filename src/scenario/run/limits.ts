import { stateBytes, type Cluster } from "../../runtime/index.ts";
import type { Scenario } from "../scenario.ts";

export type RunLimits = Scenario["limits"];

/** Number of events between limit checks and progress reports. The event limit is enforced exactly. */
export const LIMIT_CHECK_INTERVAL = 2_000;

/**
 * The fixed part of the limit on pending events. The full limit is this number plus `pendingEventsPerOperation` for
 * each client operation started. The value is high enough for large clusters and long latencies.
 */
const BASE_PENDING_EVENTS = 100_000;

/**
 * Maximum number of events at one instant. More indicates a livelock: a zero-delay cycle keeps virtual time from
 * advancing.
 */
const MAX_EVENTS_PER_INSTANT = 2_000_000;

/**
 * The default limit on events is a fixed part plus allowances for the work that the scenario asks for. A request takes
 * tens of events, and a node with heartbeats tens per second, so the allowances leave a wide margin.
 */
const BASE_EVENTS = 20_000_000;
const EVENTS_PER_OPERATION = 1_000;
const EVENTS_PER_NODE_SECOND = 1_000;

/** The estimated size of a history entry. An operation has two. */
export const HISTORY_ENTRY_BYTES = 200;

/** The `exceededLimit` reported for a run whose virtual time no longer advances. */
export const LIVELOCK_LIMIT = `${MAX_EVENTS_PER_INSTANT} events at one instant`;

/**
 * Given the number of events executed so far, returns the number at which the resource limits are checked next. This is
 * always a multiple of `LIMIT_CHECK_INTERVAL`, so pausing a run does not shift the checks.
 */
export function nextLimitCheck(events: number): number {
  return events + LIMIT_CHECK_INTERVAL - (events % LIMIT_CHECK_INTERVAL);
}

/**
 * Describes the limit that a run has exceeded, if any.
 *
 * Pending events are limited relative to the number of operations started. This catches request amplification: if each
 * request triggers several others, pending events grow exponentially and use up memory long before the event limit is
 * reached. A long queue does not trigger this limit, because each queued request is an operation.
 */
export function findExceededLimit(
  { limits }: { readonly limits: RunLimits },
  cluster: Cluster,
): string | undefined {
  const { events } = cluster;
  if (events >= limits.events) return `${limits.events} events`;
  if (cluster.eventsAtCurrentTime >= MAX_EVENTS_PER_INSTANT) return LIVELOCK_LIMIT;
  const { started } = cluster.recorder;
  if (limits.events === Infinity && events % LIMIT_CHECK_INTERVAL === 0) {
    const nodeSeconds = Math.floor((cluster.nodes.length * cluster.nowUs) / 1e6);
    const maxEvents = BASE_EVENTS + EVENTS_PER_OPERATION * started + EVENTS_PER_NODE_SECOND * nodeSeconds;
    if (events >= maxEvents) return `${maxEvents} events`;
  }
  const maxPending = BASE_PENDING_EVENTS + limits.pendingEventsPerOperation * started;
  if (events % LIMIT_CHECK_INTERVAL === 0 && cluster.kernel.queue.count > maxPending)
    return `${maxPending} pending events for ${started} ${started === 1 ? "operation" : "operations"}`;
  if (estimateBytes(cluster) > limits.memoryBytes)
    return `${Math.round(limits.memoryBytes / 1e6)} MB of memory`;
  return undefined;
}

/** Estimates a run's memory use: trace, history, notes, spans, samples, pending events and node state. */
function estimateBytes(cluster: Cluster): number {
  const { kernel, history, notes, recorder } = cluster;
  const recordedBytes =
    kernel.trace.sizeBytes() +
    history.length * HISTORY_ENTRY_BYTES +
    notes.length * 150 +
    (recorder.spans?.count ?? 0) * 500;
  return recordedBytes + cluster.samples.sizeBytes + kernel.queue.count * 150 + stateBytes(cluster);
}
