import { stateBytes, type Cluster } from "../../runtime/index.ts";
import type { Scenario } from "../scenario.ts";

export type Budget = Scenario["limits"];

/** Number of events between limit checks and progress reports. The event limit is enforced exactly. */
export const LOOK_EVERY = 2_000;

/** Number of pending events that any run may have. Large clusters and long latencies need this allowance. */
const ALWAYS_ALLOWED = 100_000;

/**
 * Maximum number of events at one instant. More indicates a livelock: a zero-delay cycle keeps virtual time from
 * advancing.
 */
const MOST_AT_ONCE = 2_000_000;

/** The `budget` reported for a run whose virtual time no longer advances. */
export const STANDSTILL = `${MOST_AT_ONCE} events at one instant`;

/** Returns the event count of the next limit check. The counts are fixed, regardless of where the run was paused. */
export function nextLook(events: number): number {
  return events + LOOK_EVERY - (events % LOOK_EVERY);
}

/**
 * Describes the limit that a run has exceeded, if any.
 *
 * If each request triggers several others, pending events grow exponentially and consume memory, while the event limit
 * would take minutes to reach. Pending events are therefore also limited relative to the number of operations started.
 * A long queue stays within that limit, because each queued request is an operation.
 */
export function findExceeded({ limits }: { readonly limits: Budget }, cluster: Cluster): string | undefined {
  const { events } = cluster;
  if (events >= limits.events) return `${limits.events} events`;
  if (cluster.eventsAtOnce >= MOST_AT_ONCE) return STANDSTILL;
  const { begun } = cluster.recorder;
  const most = ALWAYS_ALLOWED + limits.pendingEventsPerOperation * begun;
  if (events % LOOK_EVERY === 0 && cluster.kernel.queue.count > most)
    return `${most} events under way at once for ${begun} ${begun === 1 ? "operation" : "operations"}`;
  if (estimateBytes(cluster) > limits.memoryBytes)
    return `${Math.round(limits.memoryBytes / 1e6)} MB of memory`;
  return undefined;
}

/** Estimates a run's memory use: trace, history, notes, pending events and node state. */
function estimateBytes(cluster: Cluster): number {
  const { kernel, history, notes } = cluster;
  const past = kernel.trace.sizeBytes() + history.length * 200 + notes.length * 150;
  return past + kernel.queue.count * 150 + stateBytes(cluster);
}
