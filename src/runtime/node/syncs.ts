import { sampleUs, type Distribution } from "../../kernel/index.ts";
import type { Cluster } from "../cluster.ts";
import { issueSync, type DiskSpec } from "./disk.ts";
import { EventKind } from "../event-kind.ts";
import type { Node } from "./node.ts";
import { removeSlot } from "./timers.ts";
import { markUsed } from "../faults/unused-faults.ts";

/** Issues a sync of a node's disk. `latency` overrides the disk's `fsyncLatency`. */
export function sync(cluster: Cluster, node: Node, token: number, latency?: Distribution): void {
  const { fsyncLatency: defaultLatency, flushIntervalUs } = diskOf(cluster, node);
  const stream = (node.diskStream ??= cluster.kernel.streams.get(`disk:${node.name}`));
  const sampledUs = sampleUs(latency ?? defaultLatency, stream);
  const latencyUs = slowedSyncUs(node, sampledUs);
  if (latencyUs !== sampledUs) markUsed(cluster, node, "slow-disk");
  if (cluster.nowUs < node.disk.stalledUntilUs) cluster.recorder.unusedFaults.delete(node.disk.stalledBy!);
  const isForced = flushIntervalUs !== undefined && latency !== undefined;
  const doneUs = issueSync(node.disk, token, isForced, cluster.nowUs, latencyUs);
  scheduleSync(cluster, node, doneUs, token, cluster.kernel.current);
}

/**
 * Returns the index of the current flush interval, or undefined if every sync flushes. The flushes of different
 * replicas are staggered.
 */
export function flushInterval(cluster: Cluster, node: Node): number | undefined {
  const { flushIntervalUs } = diskOf(cluster, node);
  if (flushIntervalUs === undefined) return undefined;
  const { index, replicas } = node.context;
  const intervalAt = (timeUs: number): number =>
    Math.floor(timeUs / flushIntervalUs + index / replicas.length);
  const { stalledSinceUs, stalledUntilUs, stalledBy, unflushed } = node.disk;
  const current = intervalAt(cluster.nowUs);
  if (cluster.nowUs >= stalledUntilUs) return current;
  // A stalled disk flushes nothing, so the interval in which the stall began continues.
  const stalled = intervalAt(stalledSinceUs!);
  if (stalled !== current && node.disk.interval === stalled && unflushed.length > 0)
    cluster.recorder.unusedFaults.delete(stalledBy!);
  return stalled;
}

function diskOf({ spec }: Cluster, node: Node): DiskSpec {
  return node.spec.disk ?? spec.disk;
}

/** Stalls a disk, so that syncs in flight and new syncs complete only after the stall. */
export function stallDisk(cluster: Cluster, node: Node, forUs: number, faultId: number): void {
  const { queue } = cluster.kernel;
  const endUs = queue.nowUs + forUs;
  const extensionUs = endUs - Math.max(queue.nowUs, node.disk.stalledUntilUs);
  if (extensionUs <= 0) return;
  if (queue.nowUs >= node.disk.stalledUntilUs) node.disk.stalledSinceUs = queue.nowUs;
  node.disk.stalledUntilUs = endUs;
  node.disk.stalledBy = faultId;
  // Select only syncs that the disk is still working on. A completed sync that is waiting for the CPU has flags set in
  // its `kind`, so it does not match.
  const inFlight = node.syncSlots.filter((slot) => queue.kind[slot] === EventKind.disk);
  if (inFlight.length > 0) cluster.recorder.unusedFaults.delete(faultId);
  inFlight.sort((a, b) => queue.time[a]! - queue.time[b]! || queue.sequence[a]! - queue.sequence[b]!);
  for (const slot of inFlight) {
    const dueUs = queue.time[slot]! + extensionUs;
    scheduleSync(cluster, node, dueUs, queue.extra[slot]!, queue.cause[slot]!);
    removeSlot(node.syncSlots, slot);
    queue.cancel(slot);
    node.disk.busyUntilUs = Math.max(node.disk.busyUntilUs, dueUs);
  }
}

function scheduleSync(cluster: Cluster, node: Node, doneUs: number, token: number, cause: number): void {
  const { queue } = cluster.kernel;
  const slot = queue.schedule(doneUs, EventKind.disk, node.id, node.id, 0, token, cause, undefined);
  node.syncSlots.push(slot);
}

/** Applies the active `disk-slow` faults to the latency of a sync. */
function slowedSyncUs({ outages }: Node, latencyUs: number): number {
  let factor = 1;
  let addUs = 0;
  for (const outage of outages) {
    if (outage.kind !== "slow-disk") continue;
    factor *= outage.factor;
    addUs += outage.addUs;
  }
  return Math.round(latencyUs * factor) + addUs;
}
