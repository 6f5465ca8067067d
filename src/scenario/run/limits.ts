import { stateBytes, type Cluster } from "../../runtime/index.ts";
import type { Scenario } from "../scenario.ts";

export type Budget = Scenario["limits"];

/** The number of events between two budget checks or progress reports. The event budget is enforced exactly. */
export const LOOK_EVERY = 2_000;

/** Events under way at once that no run has to account for: many nodes, or long latencies, need some. */
const ALWAYS_ALLOWED = 100_000;

/** Events at one instant, beyond which virtual time will not move again: something that follows from itself has no delay. */
const MOST_AT_ONCE = 2_000_000;

/** The `budget` of a run whose virtual time stands still. */
export const STANDSTILL = `${MOST_AT_ONCE} events at one instant`;

/** The number of events at which the budgets are to be looked at next, wherever the run was stopped before. */
export function nextLook(events: number): number {
  return events + LOOK_EVERY - (events % LOOK_EVERY);
}

/**
 * The budget of its scenario that a run has used up, in words.
 *
 * Where each request makes several others, what is under way doubles again and again, and each event costs more memory: the
 * budget of events would take minutes. So what is under way is held against the operations that were begun. A long queue passes,
 * because each who waits in it was an operation.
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

/** About what a run holds: its past (trace, history, notes), what is under way, and what its nodes keep. */
function estimateBytes(cluster: Cluster): number {
  const { kernel, history, notes } = cluster;
  const past = kernel.trace.sizeBytes() + history.length * 200 + notes.length * 150;
  return past + kernel.queue.count * 150 + stateBytes(cluster);
}
