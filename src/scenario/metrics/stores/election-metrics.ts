import { formatInstant, formatTime, isCandidateRole, isLeadingRole } from "../../../base/index.ts";
import type { Node, NodeId, Note } from "../../../runtime/index.ts";
import { callsOf } from "../../topology/stores.ts";
import { requestedSuccessors, findLeaderWaits, type LeaderWait } from "./leader-waits.ts";
import { rightCensored, type Metric, type RunView } from "../metric.ts";
import { hasLeader, replicasBySystem, roleChanges } from "./role-history.ts";

/**
 * The election and leadership metrics. They apply to any program that records `role` and `elected` notes, and
 * `leader-heard` for a leader's first message.
 */
export const electionMetrics: readonly Metric[] = [
  timeToLeader(
    "time-to-leader",
    "Time until an election was won, from the start or from the last loss of a leader. A leader is lost when it crashes, is paused or " +
      "is cut off, unless it takes over again without an election, and when it first steps down or is replaced after the start or end of a fault, or after a change of its load. If faults only slow it down or drop some of its messages, the time counts from the earliest one that is still in force, and is an upper bound. None if no election " +
      "has been won since then, or if the system never lacked a leader. With several systems, the longest such time.",
    (_, election) => election.timeUs,
  ),
  timeToLeader(
    "time-to-leader-known",
    "Like time-to-leader, but until a majority, including the new leader, had learned of it from its first heartbeat, or until it was known to a " +
      "majority of the monitors that watch it. None for programs that do not record this.",
    leaderKnownUs,
    (view, node) => leaderObserversOf(view, node).length > 0,
  ),
  perSystemCountMetric(
    "elections",
    "Terms that had a candidate; in Paxos, the ballot numbers for which phase 1 began. A time span includes an election in progress at its start. None for programs without candidates.",
    hasCandidates,
    (view) => candidatesByTerm(view).size,
  ),
  {
    name: "split-votes",
    unit: "",
    description: "Terms that had two or more candidates and no winner, and were followed by a later term.",
    hasWindow: true,
    compute: (view) => sum(systemViews(view, hasCandidates).map((system) => splitTerms(system).length)),
  },
  {
    name: "first-election-split",
    unit: "1 or 0",
    description:
      "1 if the first term with a candidate ended in a split vote, 0 if a candidate won it. Its mean over seeds is the probability of a split vote.",
    hasWindow: true,
    compute(view) {
      const first = roleNotes(view).find(({ text }) => isCandidateRole(text));
      const system =
        first && systemViews(view, hasCandidates).find(({ replicas }) => replicas.has(first.node));
      return system === undefined ? null : isSplit(system, first!.value);
    },
  },
  perSystemCountMetric(
    "leaders",
    "The number of distinct pairs of a leader and its term. A time span includes those in progress at its start.",
    hasLeader,
    (view) => leaderships(view).size,
  ),
  perSystemCountMetric(
    "terms",
    "Terms that any node was in, counted separately for each system. A time span includes those in progress at its start.",
    hasLeader,
    (view) => termsOf(view).size,
  ),
  {
    name: "max-term",
    unit: "",
    description:
      "The latest term that any node was in or was a candidate for; 0 before there was one. None for programs without leaders.",
    hasWindow: true,
    scope: "replicas",
    compute: (view) => max(systemViews(view, hasLeader).map(latestTerm)),
  },
  {
    name: "term-increase",
    unit: "",
    description:
      "The latest term minus the term of the first leader, which reflects later disruptions and elections.",
    hasWindow: true,
    compute: (view) => max(systemViews(view, hasLeader).flatMap((system) => termIncrease(system) ?? [])),
  },
  {
    name: "leaderless",
    unit: "ms",
    description:
      "Total time in which a system had no leader that was up. A paused leader is not up, but a partitioned one is. None for programs without leaders.",
    hasWindow: true,
    scope: "replicas",
    compute: (view) => timeWhile(view, (leaders) => leaders === 0),
  },
  {
    name: "split-brain",
    unit: "ms",
    description:
      "Total time in which one system had two or more running leaders. In a consensus protocol, a leader of an earlier term does not count, because it cannot commit. None for programs without leaders.",
    hasWindow: true,
    scope: "replicas",
    compute: (view) => timeWhile(view, (leaders) => leaders > 1),
  },
];

/** Returns the number of elections in each system that held elections but never had a leader. */
export function failedElections(view: RunView): (readonly [count: number, system: string | undefined])[] {
  const systems = new Map<string | undefined, { terms: Set<number>; hadLeader: boolean }>();
  for (const { node, text, value } of roleNotes(view)) {
    if (!isInUse(view, [node])) continue;
    const { group } = view.cluster.nodes[node]!.spec;
    const system = systems.get(group) ?? { terms: new Set<number>(), hadLeader: false };
    systems.set(group, system);
    if (isCandidateRole(text)) system.terms.add(value);
    system.hadLeader ||= isLeadingRole(text);
  }
  return Array.from(systems).flatMap(([name, system]) =>
    system.hadLeader || system.terms.size === 0 ? [] : [[system.terms.size, name] as const],
  );
}

/**
 * Returns the names of the nodes that were asked to take over as leader and have not been elected since. Ignores a
 * request if its node was already the leader, or if a later request in the same system succeeded.
 */
export function failedTakeovers({ cluster, notes }: RunView): string[] {
  const groupOf = (id: NodeId): string | undefined => cluster.nodes[id]!.spec.group;
  const leaders = new Map<string | undefined, NodeId>();
  const requestedUs = new Map<NodeId, number>();
  for (const note of notes) {
    const { kind, node, text, timeUs } = note;
    for (const id of requestedSuccessors(cluster, note))
      if (leaders.get(groupOf(id)) !== id) requestedUs.set(id, timeUs);
    if (kind === "elected") {
      leaders.set(groupOf(node), node);
      const ownUs = requestedUs.get(node) ?? 0;
      for (const [id, us] of requestedUs)
        if (id === node || (us < ownUs && groupOf(id) === groupOf(node))) requestedUs.delete(id);
    } else if (kind === "role" ? !isLeadingRole(text) : kind === "status" && text === "down") {
      if (leaders.get(groupOf(node)) === node) leaders.delete(groupOf(node));
    }
  }
  return Array.from(requestedUs.keys(), (id) => cluster.nameOf(id));
}

/** A shorter overlap of two primaries is part of a normal failover. */
const MIN_SPLIT_BRAIN_MS = 1_000;

/** Describes each system that had several primaries for a significant time. */
export function describeSplitBrains(view: RunView): string[] {
  return systemViews(view, hasPrimary).flatMap((own) => {
    const ms = timeWhile(own, (leaders) => leaders > 1) ?? 0;
    const { group } = view.cluster.nodes[Array.from(own.replicas)[0]!]!.spec;
    const store = group === undefined ? "the store" : `"${group}"`;
    return ms < MIN_SPLIT_BRAIN_MS ? [] : `${store} had several primaries for ${formatTime(1_000 * ms)}`;
  });
}

function hasPrimary(node: Node): boolean {
  return node.program.replication?.roles?.includes("primary") === true;
}

/** If a store ends the run without a primary, returns each manager's latest refusal since the last promotion. */
export function describeRefusedPromotions(view: RunView): string[] {
  const { cluster, notes, untilUs } = view;
  const ending = systemViews({ ...view, fromUs: untilUs - 1 }, hasPrimary);
  if (!ending.some((own) => timeWhile(own, (leaders) => leaders === 0))) return [];
  const latest = new Map<string | undefined, Map<NodeId, string>>();
  for (const { kind, node, text } of notes) {
    if (kind !== "declined" && kind !== "promoted") continue;
    const { group } = cluster.nodes[node]!.spec;
    if (kind === "promoted") latest.delete(group);
    else
      latest.set(
        group,
        (latest.get(group) ?? new Map<NodeId, string>()).set(node, `${cluster.nameOf(node)} ${text}`),
      );
  }
  return Array.from(latest.values()).flatMap((byNode) => Array.from(byNode.values()));
}

/** The input to a metric, restricted to the replicas of one system. */
type SystemView = RunView & { readonly replicas: ReadonlySet<NodeId> };

function systemViews(view: RunView, isIncluded: (node: Node) => boolean): SystemView[] {
  return replicasBySystem(view, isIncluded).map((replicas) => ({ ...view, replicas }));
}

/** Returns false for the replicas of a shard that is not in use at any time in the view's span. */
function isInUse({ cluster, fromUs, untilUs }: RunView, [first]: Iterable<NodeId>): boolean {
  return cluster.nodes[first!]!.inUse?.some((one) => one.fromUs <= untilUs && one.toUs > fromUs) ?? true;
}

function hasCandidates({ program }: Node): boolean {
  return program.replication?.roles?.some(isCandidateRole) === true;
}

function sum(values: readonly number[]): number | null {
  return values.length === 0 ? null : values.reduce((total, value) => total + value, 0);
}

function max(values: readonly number[]): number | null {
  return values.length === 0 ? null : Math.max(...values);
}

/** Defines a count that is summed over the systems to which it applies. */
function perSystemCountMetric(
  name: string,
  description: string,
  appliesTo: (node: Node) => boolean,
  count: (view: SystemView) => number,
): Metric {
  return {
    name,
    unit: "",
    description,
    hasWindow: true,
    scope: "replicas",
    compute: (view) => sum(systemViews(view, appliesTo).map(count)),
  };
}

/**
 * Defines a metric for the time from the loss of a leader until there is a new one. With several systems, the metric is
 * the longest such time among the systems that needed an election.
 *
 * @param endUs - Returns the time at which the measurement ends for an election, such as when a majority has heard from
 *   the winner. Returns undefined if that has not happened.
 */
function timeToLeader(
  name: string,
  description: string,
  endUs: (view: SystemView, election: Note) => number | undefined,
  appliesTo: (view: RunView, node: Node) => boolean = () => true,
): Metric {
  const systemsOf = (view: RunView): SystemView[] =>
    systemViews(
      view,
      (node) => node.program.display.notes?.includes("elected") === true && appliesTo(view, node),
    );
  const waitsOf = (
    view: RunView,
  ): { us: number; minUs: number; sinceUs: number; lostUs: number; isOver: boolean }[] =>
    systemsOf(view).flatMap((system) => {
      const wait = isInUse(view, system.replicas) ? lastWait(system) : undefined;
      if (wait === undefined) return [];
      const [sinceUs, latestUs] = [wait.impairedUs ?? wait.sinceUs, wait.sinceUs].map((us) =>
        Math.max(us, view.fromUs),
      ) as [number, number];
      const us = wait.election && endUs(system, wait.election);
      const toUs = us ?? view.untilUs;
      return {
        us: toUs - sinceUs,
        minUs: toUs - latestUs,
        sinceUs,
        lostUs: wait.sinceUs,
        isOver: us !== undefined,
      };
    });
  const minUsOf = (view: RunView): number | undefined =>
    max(waitsOf(view).map(({ minUs }) => minUs)) ?? undefined;
  const censored = rightCensored(minUsOf);
  return {
    name,
    unit: "ms",
    description,
    hasWindow: true,
    scope: "replicas",
    compute(view) {
      const waits = waitsOf(view);
      return waits.every(({ isOver }) => isOver) ? max(waits.map(({ us }) => us / 1000)) : null;
    },
    note(view) {
      const { sinceUs, lostUs, us, minUs } = waitsOf(view).toSorted((a, b) => b.us - a.us)[0] ?? {};
      if (sinceUs === undefined) return "";
      if (minUs !== us)
        return `an upper bound: counted from ${formatInstant(sinceUs)}, under a fault that may have caused the election; the old leader kept its role for all but the last ${formatTime(minUs!)}`;
      if (lostUs! < sinceUs)
        return `counted from ${formatInstant(sinceUs)}, when the system was already waiting for a leader`;
      if (sinceUs > 0) return `counted from the loss of a leader at ${formatInstant(sinceUs)}`;
      return view.notes.some(({ fault }) => fault !== undefined)
        ? "counted from the start, because no later election in the same system followed one of its faults or load changes"
        : "";
    },
    bounds(value, view) {
      if (value === null) return censored.bounds(value, view);
      const low = minUsOf(view)! / 1000;
      return low < value
        ? { low, high: value, reason: "but the old leader may have served for a part of that time" }
        : undefined;
    },
    whyNone: (view) =>
      censored.whyNone(view) ??
      (systemsOf(view).length > 0
        ? `${view.part === undefined ? "the run" : "this time span"} has no period of waiting for a leader`
        : "the model of this system does not record the event that this metric measures"),
  };
}

/**
 * Picks the leaderless period that the `time-to-leader` metrics report, from those between `view.fromUs` and
 * `view.untilUs`. Prefers the last period that a fault or load change may have caused. Falls back to the first period.
 */
function lastWait(view: SystemView): LeaderWait | undefined {
  const { cluster, whole = view, replicas, fromUs, untilUs } = view;
  const notes = whole === view ? view.notes : whole.notes.filter(({ timeUs }) => timeUs < untilUs);
  const [first] = replicas;
  const monitors = leaderObserversOf(view, cluster.nodes[first!]!).map(({ id }) => id);
  const waits = findLeaderWaits(cluster, notes, replicas, monitors).filter(
    ({ election }) => (election?.timeUs ?? Infinity) >= fromUs,
  );
  return waits.findLast(({ followsFault }) => followsFault) ?? waits[0];
}

/**
 * Returns the nodes that can report having heard from a new leader of the given node's system. The
 * `time-to-leader-known` metric waits for a majority of these nodes.
 *
 * They are the system's own replicas if their program records `leader-heard` annotations. Otherwise, they are the
 * monitor nodes that watch the system and record those annotations.
 */
function leaderObserversOf({ cluster }: RunView, { spec: { group } }: Node): Node[] {
  const observers = cluster.nodes.filter(
    ({ program }) => program.display.notes?.includes("leader-heard") === true,
  );
  const own = observers.filter(({ spec }) => spec.group === group);
  return own.length > 0
    ? own
    : observers.filter((node) => callsOf(node).some(({ system }) => system === group));
}

function leaderKnownUs(
  view: RunView,
  { timeUs: electedUs, node: leader, value: term }: Note,
): number | undefined {
  const ids = new Set(leaderObserversOf(view, view.cluster.nodes[leader]!).map(({ id }) => id));
  const others = Math.floor(ids.size / 2);
  if (others === 0) return electedUs;
  const heard = new Map<number, Set<NodeId>>();
  for (const { kind, node, value, timeUs } of view.notes) {
    if (kind !== "leader-heard" || value < term || !ids.has(node)) continue;
    // Count distinct nodes, because a node that restarts reports `leader-heard` for the same leader again.
    const nodes = (heard.get(value) ?? new Set<NodeId>()).add(node);
    if (nodes.size === others) return timeUs;
    heard.set(value, nodes);
  }
  return undefined;
}

/**
 * Returns the role changes of the view's replicas during the view's time span. If the span starts partway through the
 * run, the list begins with the role that each node had at the start of the span.
 */
function roleNotes({ notes, whole, fromUs, replicas }: RunView): Note[] {
  const initialRoles = new Map<NodeId, Note>();
  for (const note of whole?.notes ?? []) {
    if (note.timeUs >= fromUs) break;
    if (note.kind === "role") initialRoles.set(note.node, note);
    else if (note.kind === "status" && note.text === "down") initialRoles.delete(note.node);
  }
  const roles = [...initialRoles.values(), ...notes.filter(({ kind }) => kind === "role")];
  return replicas === undefined ? roles : roles.filter(({ node }) => replicas.has(node));
}

/**
 * Returns the candidates of each term, in order of first candidacy. A node can be a candidate in the same term more
 * than once.
 */
function candidatesByTerm(view: RunView): Map<number, Set<NodeId>> {
  const candidates = new Map<number, Set<NodeId>>();
  for (const { node, text, value } of roleNotes(view)) {
    if (isCandidateRole(text)) candidates.set(value, (candidates.get(value) ?? new Set<NodeId>()).add(node));
  }
  return candidates;
}

function leaderships(view: RunView): Set<string> {
  const leading = roleNotes(view).filter(({ text }) => isLeadingRole(text));
  return new Set(leading.map(({ node, value }) => `${node} ${value}`));
}

function termsOf(view: RunView): Set<number> {
  return new Set(
    roleNotes(view)
      .map(({ value }) => value)
      .filter((term) => term > 0),
  );
}

function latestTerm(view: RunView): number {
  return Array.from(termsOf(view)).reduce((maxTerm, term) => Math.max(maxTerm, term), 0);
}

function wonTerms({ notes, whole, replicas }: SystemView): Set<number> {
  const elections = (whole?.notes ?? notes).filter(
    ({ kind, node }) => kind === "elected" && replicas.has(node),
  );
  return new Set(elections.map(({ value }) => value));
}

function splitTerms(view: SystemView): number[] {
  const won = wonTerms(view);
  const latest = latestTerm({ ...(view.whole ?? view), replicas: view.replicas });
  const contested = Array.from(candidatesByTerm(view)).filter(([, nodes]) => nodes.size > 1);
  return contested.map(([term]) => term).filter((term) => term < latest && !won.has(term));
}

function isSplit(view: SystemView, term: number): number | null {
  if (splitTerms(view).includes(term)) return 1;
  return wonTerms(view).has(term) ? 0 : null;
}

function termIncrease(view: SystemView): number | undefined {
  const first = roleNotes(view).find(({ text }) => isLeadingRole(text));
  return first && latestTerm(view) - first.value;
}

/**
 * Returns the total time, in milliseconds, during which at least one system had a number of running leaders that
 * satisfies `isMet`.
 */
function timeWhile(view: RunView, isMet: (leaders: number) => boolean): number | null {
  const { notes, whole, fromUs, untilUs } = view;
  const systems = replicasBySystem(view, hasLeader).map((replicas) => {
    const [first] = replicas;
    const { inUse = [{ fromUs: 0, toUs: Infinity }] } = view.cluster.nodes[first!]!;
    const usesConsensus = view.cluster.nodes[first!]!.program.replication?.usesConsensus === true;
    return { replicas, inUse, usesConsensus, leading: new Map<NodeId, number>() };
  });
  if (!systems.some(({ replicas }) => isInUse(view, replicas))) return null;
  let totalUs = 0;
  let sinceUs = fromUs;
  // A shard counts only while it is in use.
  const isAnyMet = (): boolean =>
    systems.some(({ leading, inUse, usesConsensus }) => {
      const terms = Array.from(leading.values());
      const leaders = terms.filter((term) => !usesConsensus || term === Math.max(...terms));
      return isMet(leaders.length) && inUse.some((one) => one.fromUs <= sinceUs && sinceUs < one.toUs);
    });
  const changes = [
    ...Array.from(roleChanges(whole?.notes ?? notes), (change) => ({ timeUs: change.timeUs, change })),
    ...systems
      .flatMap(({ inUse }) => inUse.flatMap((one) => [one.fromUs, one.toUs]))
      .map((timeUs) => ({ timeUs, change: undefined })),
  ].sort((a, b) => (a.timeUs === b.timeUs ? 0 : a.timeUs - b.timeUs));
  for (const { timeUs, change } of changes) {
    if (timeUs >= untilUs) break;
    const changedUs = Math.max(timeUs, fromUs);
    if (isAnyMet()) totalUs += changedUs - sinceUs;
    sinceUs = changedUs;
    if (change === undefined) continue;
    const { node, role, term, isUp } = change;
    const leading = systems.find(({ replicas }) => replicas.has(node))?.leading;
    if (isUp && isLeadingRole(role)) leading?.set(node, term);
    else leading?.delete(node);
  }
  return (isAnyMet() ? totalUs + untilUs - sinceUs : totalUs) / 1000;
}
