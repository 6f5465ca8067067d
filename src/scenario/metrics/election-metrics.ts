import { isLeadingRole } from "../../base/index.ts";
import type { NodeId, Note } from "../../cluster/index.ts";
import { rightCensored, type Metric, type RunView } from "./metric.ts";
import { roleChanges } from "./role-history.ts";

/** Elections and leaders of any program that notes `role` and `elected`, and its leader's first message (`leader-heard`). */
export const electionMetrics: readonly Metric[] = [
  {
    name: "time-to-leader",
    unit: "ms",
    says:
      "From the start until an election was won; or from the last fault that took a leader away (its crash or pause, or " +
      "a partition, isolation or cut that an election followed). None while nobody has been elected since.",
    hasWindow: true,
    scope: "replicas",
    compute: (view) => toMs(findGap(view), (gap) => gap.electedUs),
    bounds: rightCensored(awaitedUs),
  },
  {
    name: "time-to-leader-heard",
    unit: "ms",
    says:
      "As time-to-leader, until some new leader was known to a majority, itself among them, by its first heartbeat; or to a " +
      "majority of the monitors that watch it.",
    hasWindow: true,
    scope: "replicas",
    compute: (view) => toMs(findGap(view), (gap) => heardUs(view, gap)),
    bounds: rightCensored(awaitedUs),
  },
  counted("elections", "Terms in which a node stood for election.", (view) => candidatesByTerm(view).size),
  {
    name: "split-votes",
    unit: "",
    says: "Terms in which two or more stood, nobody was elected, and a later term came.",
    hasWindow: true,
    compute: (view) => splitTerms(view).length,
  },
  {
    name: "first-election-split",
    unit: "1 or 0",
    says: "1 if in the first term with a candidate the vote was split, 0 if somebody won it; its mean over seeds is a probability.",
    hasWindow: true,
    compute: firstElectionSplit,
  },
  counted("leaders", "Leaderships: each node in each term that it led.", (view) => leaderships(view).size),
  counted("terms", "Terms that any node was in.", (view) => termsOf(view).size),
  {
    name: "max-term",
    unit: "",
    says: "The latest term that any node was in; 0 before there was one.",
    hasWindow: true,
    scope: "replicas",
    compute: (view) => Array.from(termsOf(view)).reduce((most, term) => Math.max(most, term), 0),
  },
  {
    name: "term-rise",
    unit: "",
    says: "How far the latest term rose above that of the first leader: disturbances and elections after it.",
    hasWindow: true,
    compute: termRise,
  },
  {
    name: "leaderless",
    unit: "ms",
    says: "Total time in which no node that was up led.",
    hasWindow: true,
    scope: "replicas",
    compute: (view) => timeWhile(view, (leading) => leading.size === 0),
  },
  {
    name: "split-brain",
    unit: "ms",
    says: "Total time in which two or more nodes of one system were up and led.",
    hasWindow: true,
    scope: "replicas",
    compute: (view) => timeWhile(view, (leading) => hasRivals(leading, view)),
  },
];

function counted(name: string, says: string, compute: (view: RunView) => number): Metric {
  return { name, unit: "", says, hasWindow: true, scope: "replicas", compute };
}

/** From the loss of a leader to the next election won. */
interface Gap {
  readonly sinceUs: number;
  readonly electedUs: number;
  readonly leader: NodeId;
  readonly term: number;
}

const PARTITIONS = ["partition", "isolate", "cut"];

function findGap(view: RunView): Gap | undefined {
  const { fromUs, untilUs, whole = view, replicas } = view;
  const isCounted = (node: NodeId): boolean => replicas?.has(node) !== false;
  const elections = view.notes.filter(({ kind, node }) => kind === "elected" && isCounted(node));
  const last = elections.at(-1);
  if (last === undefined) return undefined;
  const losses = leaderLosses(whole.notes, isCounted).filter(
    ({ timeUs }) => timeUs >= fromUs && timeUs <= untilUs,
  );
  if (losses.some((loss) => loss.isCertain && loss.timeUs >= last.timeUs)) return undefined;
  const sinceUs = losses.reduce(
    (latest, { timeUs }) => (timeUs < last.timeUs ? Math.max(latest, timeUs) : latest),
    fromUs,
  );
  const next = elections.find(({ timeUs }) => timeUs >= sinceUs)!;
  return { sinceUs, electedUs: next.timeUs, leader: next.node, term: next.value };
}

/** Returns how long a new leader had been awaited at the end; undefined if no replica has a role or no election was needed. */
function awaitedUs(view: RunView): number | undefined {
  const { cluster, fromUs, untilUs, whole = view, replicas } = view;
  const isCounted = (node: NodeId): boolean => replicas?.has(node) !== false;
  if (!cluster.nodes.some(({ id, program }) => isCounted(id) && program.roleOf !== undefined))
    return undefined;
  const gap = findGap(view);
  if (gap !== undefined) return untilUs - gap.sinceUs;
  const lossUs = leaderLosses(whole.notes, isCounted).findLast(({ timeUs }) => timeUs <= untilUs)?.timeUs;
  if (lossUs !== undefined && lossUs >= fromUs) return untilUs - lossUs;
  return timeWhile(view, (leading) => leading.size > 0) === 0 ? untilUs - fromUs : undefined;
}

/** Moments at which a leader was taken away: for certain where it crashed or paused, perhaps where links were cut. */
function leaderLosses(
  notes: readonly Note[],
  isCounted: (node: NodeId) => boolean,
): { timeUs: number; isCertain: boolean }[] {
  const losses: { timeUs: number; isCertain: boolean }[] = [];
  const roles = new Map<number, string>();
  for (const { kind, node, text, timeUs, fault } of notes) {
    if (kind === "role" && isCounted(node)) roles.set(node, text);
    if (kind === "status" && text !== "up" && isLeadingRole(roles.get(node) ?? ""))
      losses.push({ timeUs, isCertain: true });
    if (kind === "status" && text === "down") roles.delete(node);
    const isPartition = fault !== undefined && PARTITIONS.includes(fault.fault.do);
    if (isPartition && Array.from(roles.values()).some(isLeadingRole))
      losses.push({ timeUs, isCertain: false });
  }
  return losses;
}

/** A leader is heard by the others of its system; where these do not tell, by the monitors, which have no roles themselves. */
function heardUs({ notes, cluster }: RunView, { electedUs, leader, term }: Gap): number | undefined {
  const { group } = cluster.nodes[leader]!.spec;
  const system = cluster.nodes.filter(({ isReplica, spec }) => isReplica && spec.group === group);
  const telling = cluster.nodes.filter(({ program }) => program.notes?.includes("leader-heard") === true);
  const own = telling.filter(({ spec }) => spec.group === group);
  const hearers = own.length > 0 ? own : telling.filter(({ program }) => program.roleOf === undefined);
  const others = Math.floor((hearers.length > 0 ? hearers : system).length / 2);
  const ids = new Set(hearers.map(({ id }) => id));
  if (others === 0) return electedUs;
  const heard = new Map<number, number>();
  for (const { kind, node, value, timeUs } of notes) {
    if (kind !== "leader-heard" || value < term || !ids.has(node)) continue;
    const count = (heard.get(value) ?? 0) + 1;
    if (count === others) return timeUs;
    heard.set(value, count);
  }
  return undefined;
}

function toMs(gap: Gap | undefined, endUs: (gap: Gap) => number | undefined): number | null {
  const us = gap === undefined ? undefined : endUs(gap);
  return us === undefined ? null : (us - gap!.sinceUs) / 1000;
}

/** Changes of role; in a part of a run first the role that each node had when it began. */
function roleNotes({ notes, whole, fromUs, replicas }: RunView): Note[] {
  const held = new Map<NodeId, Note>();
  for (const note of whole?.notes ?? []) {
    if (note.timeUs >= fromUs) break;
    if (note.kind === "role") held.set(note.node, note);
    else if (note.kind === "status" && note.text === "down") held.delete(note.node);
  }
  const roles = [...held.values(), ...notes.filter(({ kind }) => kind === "role")];
  return replicas === undefined ? roles : roles.filter(({ node }) => replicas.has(node));
}

/** Number of candidates by term, in order of the first to stand. */
function candidatesByTerm(view: RunView): Map<number, number> {
  const candidates = new Map<number, number>();
  for (const { text, value } of roleNotes(view)) {
    if (text === "candidate") candidates.set(value, (candidates.get(value) ?? 0) + 1);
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

function splitTerms(view: RunView): number[] {
  const { whole = view } = view;
  const won = new Set(whole.notes.filter(({ kind }) => kind === "elected").map(({ value }) => value));
  const terms = termsOf(whole);
  const latest = Array.from(terms).reduce((most, term) => Math.max(most, term), 0);
  const contested = Array.from(candidatesByTerm(view)).filter(([, count]) => count > 1);
  return contested.map(([term]) => term).filter((term) => term < latest && !won.has(term));
}

function firstElectionSplit(view: RunView): number | null {
  const first = candidatesByTerm(view).keys().next().value;
  if (first === undefined) return null;
  if (splitTerms(view).includes(first)) return 1;
  const isWon = (view.whole ?? view).notes.some(({ kind, value }) => kind === "elected" && value === first);
  return isWon ? 0 : null;
}

/** Terms of different systems are unrelated, so this is the largest increase in any one of them. */
function termRise(view: RunView): number | null {
  const bySystem = new Map<string | undefined, { firstLed?: number; latest: number }>();
  for (const { node, text, value } of roleNotes(view)) {
    const { group } = view.cluster.nodes[node]!.spec;
    const terms = bySystem.get(group) ?? { latest: 0 };
    terms.latest = Math.max(terms.latest, value);
    if (isLeadingRole(text)) terms.firstLed ??= value;
    bySystem.set(group, terms);
  }
  const rises = Array.from(bySystem.values()).flatMap(({ firstLed, latest }) =>
    firstLed === undefined ? [] : [latest - firstLed],
  );
  return rises.length === 0 ? null : Math.max(...rises);
}

/** Total time in which the nodes that were up and led met a condition, ms. */
function timeWhile(
  { notes, whole, fromUs, untilUs, replicas }: RunView,
  isMet: (leading: ReadonlySet<NodeId>) => boolean,
): number {
  const leading = new Set<NodeId>();
  let totalUs = 0;
  let sinceUs = fromUs;
  for (const { node, role, isUp, timeUs } of roleChanges(whole?.notes ?? notes)) {
    if (timeUs >= untilUs) break;
    if (replicas?.has(node) === false) continue;
    const changedUs = Math.max(timeUs, fromUs);
    if (isMet(leading)) totalUs += changedUs - sinceUs;
    sinceUs = changedUs;
    if (isUp && isLeadingRole(role)) leading.add(node);
    else leading.delete(node);
  }
  return (isMet(leading) ? totalUs + untilUs - sinceUs : totalUs) / 1000;
}

function hasRivals(leading: ReadonlySet<NodeId>, { cluster }: RunView): boolean {
  if (leading.size < 2) return false;
  const systems = Array.from(leading, (node) => cluster.nodes[node]!.spec.group);
  return new Set(systems).size < systems.length;
}
