/** Reads from a run's notes which replicas of its replica sets existed at which time. */
import { formatInstant, pluralize, sum, valuesOf } from "../../../base/index.ts";
import type { Cluster, NodeId, ReplicaPhase } from "../../../runtime/index.ts";

/** In microseconds. */
export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The time that a replica spends in one phase other than `gone`. `toUs` is Infinity if the phase has not ended. */
export interface PhaseSpan extends Span {
  readonly node: NodeId;
  readonly phase: ReplicaPhase;
  /**
   * The controller's reason for restarting the replica, marking it unready or replacing it, such as "3 liveness probes
   * failed". A replacement explains two phases: `draining` of the old replica, and `starting` of the new one.
   */
  readonly reason: string | undefined;
  /** Whether the replica joins or leaves its service with this phase. */
  readonly isResize: boolean;
  /** The time at which the process started in this phase, if it did and the run records that. */
  readonly runningUs?: number;
}

/** The notes that a run must record for `phaseSpansOf` and `servingIn`, apart from the reasons. */
export const PHASE_NOTES: ReadonlySet<string> = new Set(["replica", "standby"]);

/** Returns the phases of all replicas, in the order of their start. */
export function phaseSpansOf({ nodes, notes }: Cluster): PhaseSpan[] {
  const spans: (PhaseSpan & { toUs: number; runningUs?: number })[] = nodes
    .filter(({ spec }) => spec.slot?.isInitial)
    .map(({ id }) => ({
      node: id,
      phase: "ready",
      fromUs: 0,
      toUs: Infinity,
      reason: undefined,
      isResize: false,
    }));
  if (nodes.every(({ spec }) => spec.slot === undefined)) return spans;
  const latest = new Map(spans.map((span) => [span.node, span]));
  // By replica set, the reasons of the replacements whose new replica has not been created yet.
  const owed = new Map<string | undefined, string[]>();
  valuesOf(notes).forEach(({ kind, node, text, timeUs, event }, index, all) => {
    if (kind === "status" && text === "up" && latest.has(node)) latest.get(node)!.runningUs ??= timeUs;
    if (kind !== "replica") return;
    const [phase, before, previous] = [text as ReplicaPhase, latest.get(node), all[index - 1]];
    if (before !== undefined) before.toUs = Math.min(before.toUs, timeUs);
    if (phase === "gone") return;
    const decision = previous?.kind === "decision" && previous.event === event ? previous.text : undefined;
    const isReplaced = phase === "draining" && decision?.startsWith("replaces ") === true;
    const { group } = nodes[node]!.spec;
    const reason =
      phase === "restarting" || phase === "unready" || isReplaced
        ? decision?.slice(decision.indexOf(": ") + 2)
        : phase === "starting"
          ? owed.get(group)?.shift()
          : undefined;
    if (isReplaced) owed.set(group, [...(owed.get(group) ?? []), reason!]);
    const isResize = phase === "draining" || (phase === "ready" && before?.phase === "starting");
    spans.push({ node, phase, fromUs: timeUs, toUs: Infinity, reason, isResize });
    latest.set(node, spans.at(-1)!);
  });
  return spans;
}

/**
 * Returns, by node, the periods in which a replica was draining, or was unready until it was killed. No new request
 * waits behind its backlog in that time, and none of the backlog is carried over to the node's next replica.
 */
export function outOfServiceUntilKilled(cluster: Cluster): Map<NodeId, Span[]> {
  return new Map(
    Array.from(
      Map.groupBy(phaseSpansOf(cluster), ({ node }) => node),
      ([node, own]) => [
        node,
        own.filter(
          ({ phase }, at) =>
            phase === "draining" ||
            (phase === "unready" && ["restarting", "draining"].includes(own[at + 1]?.phase ?? "")),
        ),
      ],
    ),
  );
}

/** Returns whether a replica in `names` has entered another phase since `fromUs`. */
export function hasChangedPhase(cluster: Cluster, names: ReadonlySet<string>, fromUs: number): boolean {
  return phaseSpansOf(cluster).some(
    (one) => one.fromUs > fromUs && names.has(cluster.nodes[one.node]!.spec.group!),
  );
}

/** Returns the distinct times at which a replica in `names` was deleted or killed. */
export function stopTimes(cluster: Cluster, names: ReadonlySet<string>): number[] {
  const stops = phaseSpansOf(cluster).filter(
    ({ node, phase }) =>
      (phase === "draining" || phase === "restarting") && names.has(cluster.nodes[node]!.spec.group!),
  );
  return Array.from(new Set(stops.map(({ fromUs }) => fromUs)));
}

/** Returns the periods in which a replica set in `names` had no ready replica, except those that never end. */
export function gapsInReadiness(cluster: Cluster, names: ReadonlySet<string>): Span[] {
  const ready = phaseSpansOf(cluster).filter(({ phase }) => phase === "ready");
  const gaps: Span[] = [];
  for (const [system, spans] of Map.groupBy(ready, ({ node }) => cluster.nodes[node]!.spec.group!)) {
    let coveredUs = 0;
    for (const { fromUs, toUs } of names.has(system) ? spans : []) {
      if (fromUs > coveredUs) gaps.push({ fromUs: coveredUs, toUs: fromUs });
      coveredUs = Math.max(coveredUs, toUs);
    }
  }
  return gaps;
}

/** Returns the desired sizes of a replica set up to `toUs`, starting with the initial one. */
export function desiredSizesOf(
  { notes }: Cluster,
  system: string,
  toUs: number,
): { readonly timeUs: number; readonly value: number }[] {
  return valuesOf(notes).filter(
    ({ kind, text, timeUs }) => kind === "desired-replicas" && text === system && timeUs <= toUs,
  );
}

function isAutoscaled({ nodes }: Cluster, system: string): boolean {
  return nodes.some(({ spec }) => spec.group === system && spec.slot?.isAutoscaled);
}

/**
 * Describes a replica set in `names` that was scaled down in the second half of `span`, and then grew by several replicas to at least
 * twice that size. Under a constant load, this is a cycle that can repeat indefinitely.
 */
export function findOscillation(
  cluster: Cluster,
  names: ReadonlySet<string>,
  span: Span,
): string | undefined {
  for (const system of cluster.members.keys()) {
    const own = names.has(system) ? desiredSizesOf(cluster, system, span.toUs) : [];
    let lowest: (typeof own)[number] | undefined;
    for (const [index, change] of own.entries()) {
      const { value, timeUs } = change;
      if (lowest !== undefined && value >= Math.max(2 * lowest.value, lowest.value + 2))
        return `the size of "${system}" oscillates: it was scaled down to ${lowest.value} at ${formatInstant(lowest.timeUs)}, and up to ${value} at ${formatInstant(timeUs)}`;
      if (
        timeUs > (span.fromUs + span.toUs) / 2 &&
        value < Math.min(own[index - 1]?.value ?? 0, lowest?.value ?? Infinity)
      )
        lowest = change;
    }
  }
  return undefined;
}

/** Describes how far the desired size of an autoscaled replica set was below its earlier maximum at `toUs`, if at all. */
export function describeScaleDown(cluster: Cluster, system: string, toUs: number): string | undefined {
  if (!isAutoscaled(cluster, system)) return undefined;
  const changes = desiredSizesOf(cluster, system, toUs - 1);
  const highest = changes.reduce((most, { value }) => Math.max(most, value), 0);
  const last = changes.at(-1);
  if (last === undefined || last.value === highest) return undefined;
  const { timeUs } = changes[changes.findLastIndex(({ value }) => value !== last.value) + 1]!;
  return `${system} has an autoscaler: its desired size was ${highest} earlier, and ${last.value} from ${formatInstant(timeUs)}`;
}

/** Describes the desired size of an autoscaled replica set at `toUs`, and the utilization that its autoscaler last used. */
export function describeAutoscaler(cluster: Cluster, system: string, toUs: number): string | undefined {
  const size = isAutoscaled(cluster, system) ? desiredSizesOf(cluster, system, toUs).at(-1) : undefined;
  if (size === undefined) return undefined;
  const reading = valuesOf(cluster.notes).findLast(
    ({ kind, text, timeUs }) => kind === "autoscaler-utilization" && text === system && timeUs <= toUs,
  );
  const read = reading && `, and had last compared a utilization of ${reading.value}% with its target`;
  return `The autoscaler of ${system} had a desired size of ${size.value} at ${formatInstant(toUs)}${read ?? ""}`;
}

/**
 * Describes an autoscaled replica set in `names` that reached its smallest size of `span` only in the last quarter of the run.
 * A slight overload at that size may not show yet.
 */
export function findLateScaleDown(
  cluster: Cluster,
  names: ReadonlySet<string>,
  { fromUs, toUs }: Span,
): string | undefined {
  for (const system of cluster.members.keys()) {
    const own =
      names.has(system) && isAutoscaled(cluster, system) ? desiredSizesOf(cluster, system, toUs) : [];
    if (own.length === 0) continue;
    const since = own.filter((_, at) => (own[at + 1]?.timeUs ?? Infinity) > fromUs);
    const { value, timeUs } = since.reduce((lowest, one) => (one.value < lowest.value ? one : lowest));
    if (timeUs > 0.75 * toUs)
      return `"${system}" is scaled down to ${value} at ${formatInstant(timeUs)}, too late to observe the effect`;
  }
  return undefined;
}

function describeReason(reason: string | undefined): string {
  return reason === undefined ? "" : ` (the last time, ${reason.replace(/^OOM/, "it was OOM")})`;
}

/** A replica that has restarted this often without becoming ready is in a restart loop. */
const MIN_LOOP_RESTARTS = 3;

/** Describes a replica in `names` that is in a restart loop at `toUs`, or has not become ready since it left one. */
export function findRestartLoop(
  cluster: Cluster,
  names: ReadonlySet<string>,
  toUs: number,
): string | undefined {
  const phases = phaseSpansOf(cluster).filter(({ fromUs }) => fromUs <= toUs);
  for (const [id, own] of Map.groupBy(phases, ({ node }) => node)) {
    const { name, spec } = cluster.nodes[id]!;
    const restarts = own.length - 1 - own.findLastIndex(({ phase }) => phase !== "restarting");
    const { reason, fromUs, runningUs = toUs } = own.at(-1)!;
    if (restarts < MIN_LOOP_RESTARTS || own.at(-1)!.toUs <= toUs || !names.has(spec.group!)) continue;
    const cycleUs = fromUs - own.at(-2)!.fromUs;
    return toUs - runningUs > 2 * cycleUs
      ? `${name} has been running since ${formatInstant(runningUs)} without becoming ready`
      : `${name} is in a restart loop, and has not become ready after ${restarts} restarts${describeReason(reason)}`;
  }
  return undefined;
}

/** Describes a replica in `names` that becomes ready between its restarts, but still restarts in the second half of `span`. */
export function findRecurringRestarts(
  cluster: Cluster,
  names: ReadonlySet<string>,
  { fromUs, toUs }: Span,
): string | undefined {
  const restarts = phaseSpansOf(cluster).filter(
    (one) => one.phase === "restarting" && one.fromUs > fromUs && one.fromUs <= toUs,
  );
  for (const [id, own] of Map.groupBy(restarts, ({ node }) => node)) {
    const { name, spec } = cluster.nodes[id]!;
    const { fromUs: lastUs, reason } = own.at(-1)!;
    if (own.length >= MIN_LOOP_RESTARTS && lastUs > (fromUs + toUs) / 2 && names.has(spec.group!))
      return `${name} was restarted ${own.length} times, most recently at ${formatInstant(lastUs)}${describeReason(reason)}`;
  }
  return undefined;
}

/** Returns whether a phase begins because the controller restarts the replica, or replaces it after failed probes. */
export function isKill({ phase, reason }: PhaseSpan): boolean {
  return reason !== undefined && (phase === "restarting" || phase === "draining");
}

/** Counts the phases that satisfy `isKill`, as in "2 restarts and 1 replacement". */
export function countKills(kills: readonly PhaseSpan[]): string {
  return Array.from(
    Map.groupBy(kills, ({ phase }) => (phase === "draining" ? "replacement" : "restart")),
    ([noun, own]) => pluralize(own.length, noun),
  ).join(" and ");
}

/** Returns the number of `kills` that replace a replica which was itself a replacement. Any of them makes a replacement loop. */
export function countRepeatedReplacements(kills: readonly PhaseSpan[], phases: readonly PhaseSpan[]): number {
  const starts = Map.groupBy(
    phases.filter(({ phase }) => phase === "starting"),
    ({ node }) => node,
  );
  return kills.filter(
    ({ node, phase, fromUs }) =>
      phase === "draining" && starts.get(node)?.findLast((one) => one.fromUs < fromUs)?.reason !== undefined,
  ).length;
}

/** Returns a sentence about the restarts and replacements that the controller of a replica set has made, if there are any. */
export function describeKills(cluster: Cluster, system: string): string | undefined {
  const phases = phaseSpansOf(cluster);
  const kills = phases.filter((one) => isKill(one) && cluster.nodes[one.node]!.spec.group === system);
  const repeats = countRepeatedReplacements(kills, phases);
  const loop =
    repeats === 0
      ? ""
      : ` In a replacement loop, ${repeats} of the new replicas ${repeats === 1 ? "was" : "were"} replaced in turn.`;
  const last = kills.at(-1);
  return (
    last &&
    `The run has ${countKills(kills)} at ${system}, most recently at ${formatInstant(last.fromUs)}${describeReason(last.reason)}.${loop}`
  );
}

/** Returns, by replica set, a clause about its OOM kills after `fromUs`. */
export function describeOomKills(cluster: Cluster, fromUs: number): Map<string, string> {
  const kills = phaseSpansOf(cluster).filter((one) => one.fromUs > fromUs && one.reason?.startsWith("OOM"));
  return new Map(
    Array.from(
      Map.groupBy(kills, ({ node }) => cluster.nodes[node]!.spec.group!),
      ([system, own]) => {
        const { node, fromUs: lastUs, reason } = own.at(-1)!;
        const last = `${cluster.nameOf(node)} was ${reason!.replace(" ", ` at ${formatInstant(lastUs)} `)}`;
        return [system, own.length === 1 ? last : `"${system}" has had ${own.length} OOM kills (${last})`];
      },
    ),
  );
}

/** Returns the nodes whose replicas were past their start and not yet deleted at some time of `span`. */
export function startedIn(phases: readonly PhaseSpan[], span: Span): ReadonlySet<NodeId> {
  return new Set(
    phases
      .filter((one) => one.phase !== "starting" && one.phase !== "draining" && shareOf(one, span) > 0)
      .map(({ node }) => node),
  );
}

/** Like `startedIn`, but without the shadow and blue/green replicas that served no caller for most of `span`. */
export function servingIn(
  { nodes, notes }: Cluster,
  phases: readonly PhaseSpan[],
  span: Span,
): ReadonlySet<NodeId> {
  const changes = valuesOf(notes).filter(({ kind }) => kind === "standby");
  const idle = new Set<string>();
  for (const [set, own] of Map.groupBy(changes, ({ node, text }) => `${node} ${text}`)) {
    const shares = own.map(
      ({ timeUs, value }, at) =>
        value * shareOf({ fromUs: timeUs, toUs: own[at + 1]?.timeUs ?? Infinity }, span),
    );
    if (sum(shares) > 0.5) idle.add(set);
  }
  const isServing = (id: NodeId): boolean => {
    const { controller, version } = nodes[id]!.spec.slot!;
    return !idle.has(`${controller} ${version}`);
  };
  return new Set(Array.from(startedIn(phases, span)).filter(isServing));
}

/** Returns the fraction of `whole` that `span` covers. */
export function shareOf(span: Span, whole: Span): number {
  const overlapUs = Math.min(span.toUs, whole.toUs) - Math.max(span.fromUs, whole.fromUs);
  return Math.max(0, overlapUs) / (whole.toUs - whole.fromUs);
}
