/** Finds the replicas that a failover or another change of routing has left without traffic. */
import { countLeading, valuesOf } from "../../../base/index.ts";
import type { Cluster, Fault, NodeId } from "../../../runtime/index.ts";
import { requestLog } from "../request-log.ts";
import { phaseSpansOf } from "./replica-history.ts";

const ROUTING_SETTINGS = ["routes", "records", "flags"];
/** A gap between two requests is this many times as long as the mean gap with a probability of less than 0.01%. */
const MIN_SILENT_GAPS = 10;

function changesRouting(fault: Fault): boolean {
  return (
    fault.do === "reshard" ||
    (fault.do === "reconfigure" && ROUTING_SETTINGS.some((name) => name in fault.settings))
  );
}

/**
 * Returns the replicas that received their last request around or after a change of routing, although the clients kept
 * sending. Maps each to the time of the first sample after that request, in microseconds. No new request waits behind
 * the backlog of such a replica. Queues and streams are excluded, because their messages must still be delivered.
 */
export function bypassedReplicas(cluster: Cluster): Map<NodeId, number> {
  const { nodes, notes, samples } = cluster;
  const bypassed = new Map<NodeId, number>();
  const change = valuesOf(notes).find(
    ({ kind, fault }) =>
      kind === "standby" ||
      (fault !== undefined && fault.missed === undefined && changesRouting(fault.fault)),
  );
  const taken = valuesOf(samples.taken);
  if (change === undefined || taken.length === 0) return bypassed;
  const endUs = taken.at(-1)!.timeUs;
  const lastStartUs = Array.from(requestLog(cluster).values())
    .flatMap((operations) => Array.from(operations.values()))
    .reduce((us, { byStart }) => Math.max(us, byStart.timesUs.at(-1) ?? 0), 0);
  const ready = phaseSpansOf(cluster).filter(({ phase }) => phase === "ready");
  const readyUs = new Map(ready.toReversed().map(({ node, fromUs }) => [node, fromUs]));
  for (const { id, program, isUnused } of nodes) {
    if (isUnused || program.forwarding?.isAsync === true) continue;
    const columns = samples.columnsOf(id, "offered");
    if (columns.length !== 1) continue;
    const offeredAt = (row: number): number => samples.sumOf(columns, [taken[row]!])[0]!;
    const total = offeredAt(taken.length - 1);
    const { timeUs } = taken[countLeading(taken.length, (row) => offeredAt(row) < total)]!;
    const gapsUs = (MIN_SILENT_GAPS * (timeUs - (readyUs.get(id) ?? 0))) / total;
    if (change.timeUs <= timeUs + gapsUs && timeUs + gapsUs <= Math.min(lastStartUs, endUs))
      bypassed.set(id, timeUs);
  }
  return bypassed;
}
