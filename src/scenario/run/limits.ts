import { countClients, pendingBytes, stateBytes, WORK_PER_CHECK, type Cluster } from "../../runtime/index.ts";
import type { Scenario } from "../scenario.ts";

export type RunLimits = Scenario["limits"];

/** Number of events between limit checks and progress reports. The event limit is enforced exactly. */
export const LIMIT_CHECK_INTERVAL = 2_000;

/**
 * The fixed part of the limit on pending events. The full limit is this number plus `pendingEventsPerOperation` for
 * each client operation started. The value is high enough for large clusters and long latencies.
 */
const BASE_PENDING_EVENTS = 100_000;

/** The additional allowance for each actor on a shared node: its timers and its messages in flight. */
const PENDING_EVENTS_PER_ACTOR = 20;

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

/** The `exceededLimit` reported for a run that would leave too little of the heap for its evaluation. */
export const HEAP_LIMIT = "available JavaScript heap";

/**
 * Given the number of events executed so far, returns the number at which the resource limits are checked next. This is
 * always a multiple of `LIMIT_CHECK_INTERVAL`, so pausing a run does not shift the checks.
 */
export function nextLimitCheck(events: number): number {
  return events + LIMIT_CHECK_INTERVAL - (events % LIMIT_CHECK_INTERVAL);
}

/**
 * Like `nextLimitCheck`, but returns the value of `Cluster.work` at which the limits are checked next. A few events can
 * fill the memory, for example with a broadcast or with the initial state of a node.
 */
export function nextWorkCheck({ work }: Cluster): number {
  return work + WORK_PER_CHECK - (work % WORK_PER_CHECK);
}

/**
 * Describes the limit that a run has exceeded, if any.
 *
 * Pending events are limited relative to the number of operations started. This catches request amplification: if each
 * request triggers several others, pending events grow exponentially and use up memory long before the event limit is
 * reached. A long queue does not trigger this limit, because each queued request is an operation.
 *
 * @param otherBytes - Memory that the caller holds for the run, such as checkpoints.
 * @param addToHeap - Receives the size of this run, and returns that of all runs on the heap, in bytes.
 */
export function findExceededLimit(
  { limits }: { readonly limits: RunLimits },
  cluster: Cluster,
  otherBytes = 0,
  addToHeap = (bytes: number): number => bytes,
): string | undefined {
  const { events } = cluster;
  if (events >= limits.events) return `${limits.events} events`;
  if (cluster.eventsAtCurrentTime >= MAX_EVENTS_PER_INSTANT) return LIVELOCK_LIMIT;
  const { started } = cluster.recorder;
  if (limits.events === Infinity && events % LIMIT_CHECK_INTERVAL === 0) {
    const nodes = cluster.nodes.length + (events < BASE_EVENTS ? 0 : countActors(cluster));
    const nodeSeconds = Math.floor((nodes * cluster.nowUs) / 1e6);
    const maxEvents = BASE_EVENTS + EVENTS_PER_OPERATION * started + EVENTS_PER_NODE_SECOND * nodeSeconds;
    if (events >= maxEvents) return `${maxEvents} events`;
  }
  const maxPending =
    BASE_PENDING_EVENTS + (limits.pendingChecks ?? 0) + limits.pendingEventsPerOperation * started;
  // The clients of a shared node can exceed the base limit with just their think timers, so those do not count.
  const excess = events % LIMIT_CHECK_INTERVAL === 0 ? cluster.kernel.queue.count - maxPending : 0;
  if (
    excess > 0 &&
    excess >
      countClients(cluster.nodes.filter(({ spec }) => spec.users !== undefined)) +
        PENDING_EVENTS_PER_ACTOR * countActors(cluster)
  )
    return `${maxPending} pending events for ${started} ${started === 1 ? "operation" : "operations"}`;
  const recorded = recordedBytes(cluster);
  const live = pendingBytes(cluster) + stateBytes(cluster);
  if (recorded + live + otherBytes > limits.memoryBytes)
    return `${Number((limits.memoryBytes / 1e6).toFixed(6))} MB of memory`;
  // The evaluation derives operations from the history, and copies the state twice to simulate beyond the end.
  const neededBytes = BASE_HEAP_BYTES + addToHeap(2 * recorded + live) + 2 * live + otherBytes;
  return neededBytes > heapBytes ? HEAP_LIMIT : undefined;
}

/** Counts the actors that share nodes. See `TimingCapability.actors`. */
function countActors({ nodes }: Cluster): number {
  return nodes.reduce(
    (total, { program, spec, context }) =>
      total + (program.timing?.actors?.(spec.options) ?? 0) / (context.replicas.length || 1),
    0,
  );
}

/** The part of the heap that code takes, and the 96 MiB that V8 reserves for young objects. */
const BASE_HEAP_BYTES = 140e6;

/** The default is the most that a browser gives a worker. */
let heapBytes = 4.29e9;

/**
 * Declares the size of this thread's JavaScript heap, in bytes. Whatever `limits.memory` allows, a run then stops while
 * there is still room to evaluate it, because exhausting the heap aborts the process.
 */
export function setHeapLimit(bytes: number): void {
  heapBytes = bytes;
}

/** Returns the size of this thread's JavaScript heap, in bytes. */
export function getHeapLimit(): number {
  return heapBytes;
}

/** Estimates the memory use of a run's trace, history, notes, spans and samples. */
function recordedBytes(cluster: Cluster): number {
  const { kernel, history, notes, recorder } = cluster;
  const bytes =
    kernel.trace.sizeBytes() +
    history.length * HISTORY_ENTRY_BYTES +
    recorder.valueBytes +
    notes.length * 150 +
    (recorder.spans?.count ?? 0) * 500;
  return bytes + cluster.samples.sizeBytes;
}
