/**
 * Acknowledged messages or writes that a queue, stream, write-behind cache or CDC source still holds at the end of a
 * run. They count as stalled because the oldest has waited for delivery much longer than normal.
 */
import { valuesOf } from "../../base/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import { MAX_TRANSIT_US } from "./delivery.ts";
import { sampledSystems, type Discards } from "../metrics/recovery/recovery-evidence.ts";
import { findMissingDeliveries } from "../metrics/lost-messages.ts";

export interface StalledDeliveries {
  /** The name of the system. */
  readonly name: string;
  /** The number of messages or writes that the system's stalled replicas hold. */
  readonly count: number;
  /**
   * A lower bound on how long the oldest of the stalled messages or writes has waited for delivery, in microseconds.
   */
  readonly waitUs: number;
}

/**
 * A message or write counts as stalled only if it has waited for delivery longer than this fraction of the run. A
 * shorter wait is considered normal latency.
 */
const MIN_WAIT_FRACTION = 0.1;

/** Returns the longest wait, in microseconds, that still counts as normal latency in a run. */
export function minStalledWaitUs({ spec }: Cluster): number {
  return Math.max(MAX_TRANSIT_US, MIN_WAIT_FRACTION * spec.untilUs);
}

/**
 * Returns the systems that, at the end of a run, hold acknowledged messages or writes that have waited unusually long
 * for delivery. Messages that are stored on the disk of a crashed node count too.
 */
export function findStalledDeliveries(cluster: Cluster): StalledDeliveries[] {
  const { untilUs } = cluster.spec;
  const minWaitUs = minStalledWaitUs(cluster);
  const holders = cluster.nodes.filter(({ program }) => program.forwarding?.undelivered !== undefined);
  const hasCrashed = holders.some(({ status }) => status === "down");
  const { nodes } = hasCrashed ? cluster.withAllRestarted() : cluster;
  const byName = new Map<string, StalledDeliveries>();
  for (const { id, program, spec, status, name: nodeName } of holders) {
    const missing = findMissingDeliveries(cluster.nodes[id]!, cluster);
    const { count, sinceUs } = program.forwarding!.undelivered!(nodes[id]!.state, untilUs, missing);
    if (count === 0) continue;
    // Compute how long the node's messages have waited for delivery. The wait normally starts when the oldest message
    // became ready (`sinceUs`). A crashed or paused node has delivered nothing since it stopped, so for such a node,
    // use the earlier of the two times.
    const stoppedUs =
      status === "up"
        ? Infinity
        : valuesOf(cluster.notes).findLast(({ kind, node }) => kind === "status" && node === id)!.timeUs;
    const waitUs = untilUs - Math.min(sinceUs, stoppedUs);
    if (waitUs <= minWaitUs) continue;
    const name = spec.group ?? nodeName;
    const others = byName.get(name) ?? { count: 0, waitUs: 0 };
    byName.set(name, { name, count: count + others.count, waitUs: Math.max(waitUs, others.waitUs) });
  }
  return Array.from(byName.values()).filter((one) => !isAlmostDrained(one, cluster, untilUs - minWaitUs));
}

/**
 * Returns `discards` with more deliveries counted as `unconfirmed`, which means sent at most once and never acknowledged.
 *
 * A queue or stream does not count a delivery while it is still waiting for the response. The simulator can see that
 * some of those responses will never come, because the message is neither in flight nor held by a consumer. This
 * function adds those deliveries.
 */
export function withMissingDeliveries(discards: readonly Discards[], cluster: Cluster): Discards[] {
  const missing = new Map<string, number>();
  for (const node of cluster.nodes) {
    if (node.state === undefined) continue;
    const name = node.spec.group ?? node.name;
    missing.set(name, (missing.get(name) ?? 0) + findMissingDeliveries(node, cluster).size);
  }
  return discards.map((one) => ({ ...one, unconfirmed: one.unconfirmed + (missing.get(one.name) ?? 0) }));
}

/** Returns whether a system's outstanding work has never risen since `fromUs` and has fallen by more than half. */
function isAlmostDrained({ name, count }: StalledDeliveries, cluster: Cluster, fromUs: number): boolean {
  const system = sampledSystems(cluster).find((one) => one.name === name);
  if (system === undefined) return false;
  const first = valuesOf(cluster.samples.taken).findIndex(({ timeUs }) => timeUs >= fromUs);
  const held = system.backlog.map((waiting, row) => waiting + system.inFlight[row]!).slice(first);
  return held[0]! > 2 * count && held.every((level, row) => row === 0 || level <= held[row - 1]!);
}
