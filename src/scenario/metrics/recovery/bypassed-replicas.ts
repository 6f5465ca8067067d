/** Finds the replicas that a failover or another change of routing has left without traffic. */
import { countLeading, formatList, groupDigits, valuesOf } from "../../../base/index.ts";
import { MIN_REPORTED_BACKLOG } from "../../../metrics/index.ts";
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

/** Describes, for each system, the requests that still wait at its bypassed replicas at the end of the run. */
export function describeBypassedBacklogs(cluster: Cluster): string[] {
  const { nodes, samples } = cluster;
  const last = valuesOf(samples.taken).slice(-1);
  const queues = Array.from(bypassedReplicas(cluster).keys(), (id) => {
    const { name, spec, program } = nodes[id]!;
    const columns = Object.entries(program.metrics?.measures ?? {}).flatMap(([measure, { role }]) =>
      role === "backlog" ? samples.columnsOf(id, measure) : [],
    );
    return { name, group: spec.group, length: samples.sumOf(columns, last)[0]! };
  }).filter(({ length }) => length > 0);
  return Array.from(Map.groupBy(queues, ({ group }) => group).values()).flatMap((members) => {
    const total = members.reduce((sum, { length }) => sum + length, 0);
    const names = formatList(members.map(({ name }) => name));
    return total < MIN_REPORTED_BACKLOG
      ? []
      : `this ignores a backlog of ${groupDigits(total)} at ${names}, where no new requests arrive`;
  });
}
