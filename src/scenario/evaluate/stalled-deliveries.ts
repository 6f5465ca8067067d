/** Acknowledged work that is stalled in a queue, stream, write-behind cache or CDC source at the end of a run. */
import { valuesOf } from "../../base/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import { MAX_TRANSIT_US } from "./delivery.ts";
import { sampledSystems, type Discards } from "../metrics/recovery/recovery-evidence.ts";
import { findMissingDeliveries } from "../metrics/stream-metrics.ts";

export interface StalledDeliveries {
  /** The name of the system. */
  readonly name: string;
  /** The number of messages or writes that the system's stalled replicas hold. */
  readonly count: number;
  /** A lower bound on how long the oldest one has waited. */
  readonly waitUs: number;
}

/** A wait shorter than this fraction of the run is considered normal latency. */
const MIN_WAIT_FRACTION = 0.1;

/** Returns the systems of a finished run that have stalled deliveries, including those on the disks of crashed nodes. */
export function findStalledDeliveries(cluster: Cluster): StalledDeliveries[] {
  const { untilUs } = cluster.spec;
  const minWaitUs = Math.max(MAX_TRANSIT_US, MIN_WAIT_FRACTION * untilUs);
  const holders = cluster.nodes.filter(({ program }) => program.forwarding?.undelivered !== undefined);
  const hasCrashed = holders.some(({ status }) => status === "down");
  const { nodes } = hasCrashed ? cluster.withAllRestarted() : cluster;
  const byName = new Map<string, StalledDeliveries>();
  for (const { id, program, spec, status, name: nodeName } of holders) {
    const missing = findMissingDeliveries(cluster.nodes[id]!, cluster);
    const { count, sinceUs } = program.forwarding!.undelivered!(nodes[id]!.state, untilUs, missing);
    if (count === 0) continue;
    // A stopped node delivers nothing, so its wait starts no later than the time at which it stopped.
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
 * Adds the lost at-most-once deliveries to each system's `unconfirmed` count. A delivery is lost if the sender is still
 * waiting for a response, but no consumer holds the message.
 */
export function withMissingDeliveries(discards: readonly Discards[], cluster: Cluster): Discards[] {
  const missing = new Map<string, number>();
  for (const node of cluster.nodes) {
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
