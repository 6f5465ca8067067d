/** Collects what the recovery analysis needs from a finished run: its faults, requests, backlogs and pending timers. */
import { formatDuration, valuesOf } from "../../base/index.ts";
import { CALLER_TIMERS } from "../../calls/index.ts";
import {
  EventKind,
  type Cluster,
  type Fault,
  type FaultPayload,
  type Node,
  type Note,
} from "../../cluster/index.ts";
import {
  findGrowingBacklog,
  RunMetrics,
  sumBins,
  truncateSeries,
  type ClientGroupEvidence,
  type RecoveryEvidence,
  type RequestLog,
  type SystemEvidence,
} from "../../metrics/index.ts";
import type { ClientOptions } from "../../workloads/index.ts";

/** Entries of `faults` that steer a run without disturbing the system. */
const HARMLESS: ReadonlySet<Fault["do"]> = new Set(["reseed", "operation", "deliver", "fire", "sync"]);

/**
 * Returns the evidence for the time span from `fromUs` to `toUs`, or undefined if the run has no fault or no client with a rate or a
 * think time. A `fromUs` above 0 replaces the end of the last fault.
 */
export function recoveryEvidence(
  cluster: Cluster,
  fromUs: number,
  toUs: number,
): RecoveryEvidence | undefined {
  const loads = cluster.nodes.flatMap((node) => loadOf(node) ?? []);
  const changes = loads.flatMap(({ change }) =>
    change !== undefined && change.fromUs < toUs ? [change] : [],
  );
  const faults = valuesOf(cluster.notes).filter((note) => note.timeUs <= toUs && isDisturbance(note));
  const scheduled = toUs === cluster.spec.untilUs ? scheduledFaults(cluster) : [];
  const starts = [
    ...faults.slice(0, 1).map(({ timeUs }) => timeUs),
    ...changes.map((change) => change.fromUs),
  ];
  if (loads.length === 0 || (starts.length === 0 && fromUs === 0)) return undefined;
  const ends = [
    ...faults.map(endOfNote),
    ...changes.map((change) => change.toUs),
    ...scheduled.filter(({ isEnd }) => isEnd).map(({ timeUs }) => timeUs),
  ];
  const faultEndUs = fromUs > 0 ? fromUs : ends.reduce((latest, us) => Math.max(latest, us), 0);
  const isLoadChanged =
    changes.some(({ isLasting }) => isLasting) ||
    cluster.nodes.some(({ outages }) => outages.some(({ kind }) => kind === "load"));
  const samples = valuesOf(cluster.samples.taken).filter(({ timeUs }) => timeUs <= toUs);
  const next = scheduled[0];
  const groups = clientGroups(cluster, toUs);
  const mitigations = new Set(
    faults.filter((note) => isMitigation(note, cluster, groups)).map(({ value }) => value),
  );
  const triggers = [
    ...faults.filter(({ value }) => !mitigations.has(value)).map(endOfNote),
    ...changes.map((change) => change.toUs),
  ];
  return {
    triggerEndUs:
      fromUs > 0 || triggers.length === 0
        ? faultEndUs
        : triggers.reduce((latest, us) => Math.max(latest, us)),
    faultStartUs: starts.reduce((earliest, us) => Math.min(earliest, us), faultEndUs),
    faultEndUs,
    endUs: toUs,
    isLasting:
      isLoadChanged ||
      cluster.network.conditions.length > 0 ||
      cluster.nodes.some(({ outages, changed }) => outages.length > 0 || changed !== undefined),
    isLoadChanged,
    groups,
    sampleTimesUs: samples.map(({ timeUs }) => timeUs),
    systems: systems(
      cluster,
      samples.map(({ values }) => values),
      next === undefined,
    ),
    pendingEvents: samples.map(({ pendingEvents }) => pendingEvents),
    pendingAction:
      next === undefined
        ? pendingAction(cluster, faultEndUs)
        : `"${next.text}" is scheduled for ${formatDuration(next.timeUs)}`,
  };
}

/** Returns the client group of each node, as `RunMetrics` takes them. */
export function groupNames(nodes: Cluster["spec"]["nodes"]): string[] {
  return nodes.map(({ group }) => group ?? "");
}

function loadOf({ isReplica, spec }: Node): ClientOptions["load"] {
  return isReplica ? undefined : (spec.options as ClientOptions | undefined)?.load;
}

function isDisturbance({ kind, fault }: Note): boolean {
  if (kind === "fault-end") return true;
  return fault !== undefined && fault.missed === undefined && !HARMLESS.has(fault.fault.do);
}

/** A reconfiguration or a reduction of the load, which may be a response to an earlier fault. */
function isMitigation(
  { fault: note, timeUs }: Note,
  { nodes }: Cluster,
  groups: readonly ClientGroupEvidence[],
): boolean {
  if (note?.fault.do !== "load") return note?.fault.do === "change";
  const names = new Set(note.nodes.map((id) => nodes[id]!.spec.group ?? ""));
  const series = groups
    .filter(({ name }) => names.has(name))
    .flatMap(({ operations }) => Array.from(operations.values()));
  return (
    note.fault.perUs * timeUs <
    series.reduce((sum, { byStart }) => sum + sumBins(byStart, 0, timeUs).requests, 0)
  );
}

/** A load ramp and a disk stall end without a note of their own. */
function endOfNote({ timeUs, fault: note }: Note): number {
  const fault = note?.fault;
  if (fault?.do === "load") return timeUs + Math.min(fault.overUs, fault.forUs ?? Infinity);
  return fault?.do === "disk-stall" ? timeUs + fault.forUs : timeUs;
}

/** Returns the faults and fault ends that lie after the end of the run, in time order. */
function scheduledFaults({ kernel: { queue } }: Cluster): { timeUs: number; text: string; isEnd: boolean }[] {
  return queue
    .waiting((slot) => queue.kind[slot] === EventKind.fault)
    .map((slot) => {
      const { text, planned } = queue.payload[slot] as FaultPayload;
      return { timeUs: queue.time[slot]!, text, isEnd: planned === undefined };
    });
}

function clientGroups(cluster: Cluster, toUs: number): ClientGroupEvidence[] {
  const closedLoopClients = new Map<string, number>();
  for (const node of cluster.nodes) {
    const group = node.spec.group ?? "";
    if (loadOf(node)?.isClosedLoop === true)
      closedLoopClients.set(group, (closedLoopClients.get(group) ?? 0) + 1);
  }
  return Array.from(requestLog(cluster), ([name, operations]) => ({
    name,
    closedLoopClients: closedLoopClients.get(name) ?? 0,
    operations: new Map(Array.from(operations, ([f, series]) => [f, truncateSeries(series, toUs)])),
  }));
}

/** A run that keeps its history gets the same log as one that only counts, by counting the history afterward. */
function requestLog({ observer, history, spec }: Cluster): RequestLog {
  if (observer instanceof RunMetrics) return observer.log;
  const metrics = new RunMetrics(0, [], groupNames(spec.nodes));
  for (const entry of valuesOf(history)) metrics.onEntry(entry.timeUs, entry.node, entry);
  return metrics.log;
}

/** Describes a backlog that grows steadily in the second half of a finished run; undefined if there is none. */
export function growingBacklog(cluster: Cluster): string | undefined {
  const samples = valuesOf(cluster.samples.taken);
  if (samples.length === 0) return undefined;
  const all = systems(
    cluster,
    samples.map(({ values }) => values),
    true,
  );
  return findGrowingBacklog(
    all,
    samples.map(({ timeUs }) => timeUs),
    cluster.spec.untilUs,
  );
}

function systems(
  { nodes, samples }: Cluster,
  rows: readonly Float64Array[],
  isFinal: boolean,
): SystemEvidence[] {
  const zeros = (): number[] => rows.map(() => 0);
  const byName = new Map<
    string,
    SystemEvidence & { isDown: boolean } & Record<"backlog" | "inFlight" | "warmth" | "dropped", number[]>
  >();
  for (const { isReplica, spec, program, status } of nodes) {
    if (!isReplica) continue;
    const name = spec.group ?? "";
    const isAsync = program.answersFirst === true;
    if (!byName.has(name))
      byName.set(name, {
        name,
        isAsync,
        isDown: isFinal,
        backlog: zeros(),
        inFlight: zeros(),
        warmth: zeros(),
        dropped: zeros(),
      });
    if (status === "up") byName.get(name)!.isDown = false;
  }
  samples.columns.forEach(({ node, name }, column) => {
    const { isReplica, program, spec } = nodes[node]!;
    const { role } = program.measures![name]!;
    if (role === undefined || !isReplica) return;
    const sums = byName.get(spec.group ?? "")![role === "in-flight" ? "inFlight" : role];
    rows.forEach((values, row) => (sums[row]! += values[column]!));
  });
  return Array.from(byName.values());
}

/**
 * Describes a reaction that the system began long ago and has not completed: an election timeout, an ejection, a lease, a cold
 * start, an open circuit breaker. Until it completes, the run cannot show that the system stays down.
 */
function pendingAction(
  { kernel: { queue }, nodes, tagNames, spec }: Cluster,
  faultEndUs: number,
): string | undefined {
  const observedUs = spec.untilUs - faultEndUs;
  const [slot] = queue.waiting((one) => {
    if (queue.kind[one] !== EventKind.timer) return false;
    const name = tagNames[queue.tag[one]!]!;
    // The other timers of a client generate its load.
    if (!nodes[queue.node[one]!]!.isReplica && !CALLER_TIMERS.includes(name)) return false;
    // An old timeout is normal under overload. It matters only if the fault may have lost its request.
    return queue.since[one]! <= (name === "timeout" ? faultEndUs : faultEndUs + observedUs / 2);
  });
  if (slot !== undefined) {
    const timer = `the ${tagNames[queue.tag[slot]!]!} timer of ${nodes[queue.node[slot]!]!.name}`;
    return `${timer} does not fire until ${formatDuration(Math.ceil(queue.time[slot]! / 1e6) * 1e6)}`;
  }
  for (const { name, program, state } of nodes) {
    const cooldowns = state === undefined ? [] : (program.cooldowns?.(state, spec.untilUs) ?? []);
    const long = cooldowns.find(({ durationUs }) => durationUs > observedUs / 4);
    if (long !== undefined) return `the ${long.name} of ${name} lasts ${formatDuration(long.durationUs)}`;
  }
  return undefined;
}
