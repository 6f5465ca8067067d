/**
 * A time span in which a system waited for a new leader, derived from the roles of its replicas and the faults on their
 * links.
 */
import { isCandidateRole, isLeadingRole } from "../../../base/index.ts";
import {
  hasLink,
  explainSkippedFault,
  type Cluster,
  type Fault,
  type LinkSet,
  type NodeId,
  type Note,
} from "../../../runtime/index.ts";
import { reachableStores } from "../../topology/stores.ts";
import { disturbancesOf } from "../recovery/disturbances.ts";
import { cachedLinks, isBlocking } from "../recovery/fault-periods.ts";

export interface LeaderWait {
  readonly sinceUs: number;
  /**
   * The start of the earliest fault that slowed the old leader or disrupted its links before it was lost (see
   * `IMPAIRING`), if any. The system may have lacked a working leader from this earlier time on.
   */
  readonly impairedUs?: number | undefined;
  /** The record of the election that produced the new leader. Undefined if no new leader has been elected yet. */
  readonly election?: Note;
  /**
   * Whether a fault may be the reason why the system needed a new leader. False if no fault started or ended, and the
   * load did not change, between the previous election and this one.
   */
  readonly followsFault: boolean;
}

/** The faults under which a leader keeps running but may be too slow or unreachable to retain its role. */
const IMPAIRING: ReadonlySet<Fault["do"]> = new Set([
  "slow-link",
  "slow-node",
  "packet-loss",
  "reorder",
  "cut",
  "partition",
  "isolate",
  "disk-slow",
  "disk-stall",
]);

/**
 * Returns the nodes that a note asks to take over as leader. The note is either an admin command or a leader's
 * `transfer` note, whose value is the successor.
 */
export function requestedSuccessors({ nodes }: Cluster, { kind, value, fault: note }: Note): NodeId[] {
  if (kind === "transfer") return [value];
  if (note?.fault.do !== "admin") return [];
  const { request } = note.fault;
  return (note.commands ?? []).flatMap(([id]) =>
    nodes[id]!.program.admin?.takeoverCommand === request ? id : [],
  );
}

/**
 * Returns the time spans in which one system waited for a leader, in time order. Such a span begins at one of these
 * times:
 *
 * - The start of the run.
 * - When the leader with the highest term crashes, is paused, steps down or loses contact with a majority.
 * - When the winner of an election became a candidate, if it replaced a leader that was still working.
 *
 * A span does not count if the old leader resumes without an election.
 *
 * @param notes - The role changes, status changes, faults and other annotations recorded since the start of the run.
 * @param monitors - Nodes outside the system that elect its leader.
 */
export function findLeaderWaits(
  cluster: Cluster,
  notes: readonly Note[],
  replicas: ReadonlySet<NodeId>,
  monitors: readonly NodeId[],
): LeaderWait[] {
  const linksOf = cachedLinks(cluster);
  const members = Array.from(new Set([...replicas, ...monitors]));
  /** Returns whether a fault applies to a replica or to one of its links within the system. */
  const appliesTo = (note: Note, node: NodeId): boolean => {
    const links = linksOf(note);
    return links === undefined
      ? note.fault!.nodes.includes(node)
      : members.some((other) => other !== node && joins(links, node, other));
  };
  const isCaller = (client: NodeId): boolean =>
    reachableStores(cluster.nodes[client]!.spec.calls, cluster).some(([first]) => replicas.has(first!.id));
  // The times at which the load on this system changes, latest first. A load change counts as a possible cause of an
  // election, because higher load can starve a leader of CPU.
  const loadChangesUs = disturbancesOf(cluster, cluster.spec.untilUs)
    .filter(({ kind, nodes }) => kind === "load" && nodes.some(isCaller))
    .map(({ fromUs }) => fromUs)
    .reverse();
  const terms = new Map<NodeId, number>();
  /** The time at which each node became a candidate. */
  const candidates = new Map<NodeId, number>();
  /** The IDs of the faults that affected this system. */
  const ownFaults = new Set<number>();
  const stopped = new Set<NodeId>();
  const cuts = new Map<number, LinkSet>();
  const cutsBetween = (one: NodeId, other: NodeId) =>
    Array.from(cuts.values()).filter((links) => joins(links, one, other));

  const waits: LeaderWait[] = [];
  /** The latest leader, if it is up. */
  let leader: NodeId | undefined;
  let sinceUs: number | undefined = 0;
  let [isContested, followsFault, electedUs] = [false, true, 0];
  /**
   * The faults that have slowed the current leader or disrupted its links, and so may be the reason if it is replaced.
   * Keyed by fault ID, and inserted in order of start time.
   */
  const impairments = new Map<number, { timeUs: number; isOver: boolean }>();
  /**
   * The time at which the leader crashed, was paused or was cut off from a majority, if no election was in progress
   * then. That event is taken as the cause of the next election, so earlier faults that only slowed the leader are
   * ignored.
   */
  let disabledUs: number | undefined;
  /**
   * The leader's ID if another replica is trying to replace it, and otherwise undefined. It is updated only while the
   * leader can reach a majority, by checking whether any reachable replica is a candidate.
   */
  let challenged: NodeId | undefined;
  /**
   * The time at which each node was last asked to become the leader, by an admin command or a leadership transfer. If
   * that node wins, the transfer is taken as the cause of the election, so earlier faults are ignored.
   */
  const takeoverRequestedUs = new Map<NodeId, number>();
  /**
   * For each node in a leading role, the time at which it became a candidate. Needed because a program may record
   * `elected` after the role change, which removes the node from `candidates`.
   */
  const candidacies = new Map<NodeId, number | undefined>();
  const onElected = (election: Note): void => {
    const causeUs = Math.max(disabledUs ?? 0, takeoverRequestedUs.get(election.node) ?? 0);
    const impairment = Array.from(impairments.values()).find(({ timeUs }) => timeUs >= causeUs);
    const startUs =
      sinceUs ??
      candidates.get(election.node) ??
      candidacies.get(election.node) ??
      (impairment && election.timeUs);
    const impairedUs =
      impairment !== undefined && impairment.timeUs < startUs! ? impairment.timeUs : undefined;
    if (startUs !== undefined) waits.push({ sinceUs: startUs, impairedUs, election, followsFault });
    impairments.clear();
    takeoverRequestedUs.clear();
    [disabledUs, challenged] = [undefined, undefined];
    [sinceUs, isContested, followsFault, electedUs] = [undefined, false, false, election.timeUs];
  };
  const update = (timeUs: number): void => {
    const latest = Array.from(terms).reduce((a, b) => (b[1] > a[1] ? b : a), [-1, -Infinity])[0];
    const hadLeader = leader !== undefined;
    if (hadLeader && stopped.has(leader!) && challenged === undefined) disabledUs ??= timeUs;
    leader = latest < 0 || stopped.has(latest) ? undefined : latest;
    if (leader === undefined) {
      // There is no running leader. If the leader was lost just now (`timeUs`), the leaderless period starts here,
      // because it may have kept serving until this point, even without a majority. If an election was already in
      // progress, keep the earlier start.
      sinceUs = hadLeader && !isContested ? timeUs : (sinceUs ?? timeUs);
      return;
    }
    const reached = Array.from(replicas).filter(
      (node) => node === leader || (!stopped.has(node) && cutsBetween(leader!, node).length === 0),
    );
    if (2 * reached.length <= replicas.size) {
      if (sinceUs === undefined && challenged === undefined) disabledUs = timeUs;
      sinceUs ??= timeUs;
    } else {
      // The leader can reach a majority again. If another replica was already a candidate before the leader was paused
      // or partitioned, that interruption did not cause the election. So clear `sinceUs`, the start of the leaderless
      // period.
      if (leader === challenged && disabledUs === undefined) sinceUs = undefined;
      challenged = reached.some((node) => candidates.has(node)) ? leader : undefined;
      if (challenged === undefined) {
        [sinceUs, disabledUs] = [undefined, undefined];
        for (const [id, { isOver }] of impairments) if (isOver) impairments.delete(id);
      }
    }
    isContested = sinceUs !== undefined && (isContested || candidates.size > 0);
  };

  let isChanged = false;
  for (const [index, note] of notes.entries()) {
    const { kind, node, text, value, timeUs, fault } = note;
    for (; (loadChangesUs.at(-1) ?? Infinity) <= timeUs; loadChangesUs.pop()) followsFault = true;
    for (const id of requestedSuccessors(cluster, note)) takeoverRequestedUs.set(id, timeUs);
    if (fault !== undefined && explainSkippedFault(cluster, note) === undefined) {
      if (fault.nodes.some((id) => replicas.has(id) && appliesTo(note, id))) {
        followsFault = true;
        ownFaults.add(value);
      }
      if (leader !== undefined && IMPAIRING.has(fault.fault.do) && appliesTo(note, leader))
        impairments.set(value, { timeUs, isOver: false });
      const links = isBlocking(fault.fault) ? linksOf(note) : undefined;
      if (links !== undefined) cuts.set(value, links);
      isChanged ||= links !== undefined;
    } else if (kind === "fault-end") {
      followsFault ||= ownFaults.has(value);
      // An election in progress can outlast the fault that caused it, so normally keep the ended fault as a possible
      // cause of the next leader change. If the leader is still working, forget the fault in either of these cases:
      // - No node is a candidate.
      // - The fault was a partition.
      if (sinceUs === undefined && (cuts.has(value) || candidates.size === 0)) impairments.delete(value);
      else if (impairments.has(value)) impairments.get(value)!.isOver = true;
      isChanged = cuts.delete(value) || isChanged;
    } else if (kind === "elected" && replicas.has(node)) onElected(note);
    else if ((kind === "role" || kind === "status") && replicas.has(node)) {
      isChanged = true;
      const candidateSinceUs = candidates.get(node);
      if (kind === "role" || text === "down") {
        terms.delete(node);
        candidates.delete(node);
        candidacies.delete(node);
      }
      if (kind === "status" && text === "up") stopped.delete(node);
      else if (kind === "status") stopped.add(node);
      else if (isLeadingRole(text)) {
        terms.set(node, value);
        candidacies.set(node, candidateSinceUs);
      } else if (isCandidateRole(text)) candidates.set(node, candidateSinceUs ?? timeUs);
    }
    // Programs record simultaneous role and status changes in different orders. Recompute the leader only after the
    // last record with this timestamp.
    if (isChanged && notes[index + 1]?.timeUs !== timeUs) {
      update(timeUs);
      isChanged = false;
    }
  }
  // Report that the system is still waiting for a leader only if it has none, an election against the leader is in
  // progress, or the leader is partitioned. A leader can also lack a majority because its followers crashed or it was
  // elected without one. In those cases, no replacement is expected.
  const isCutOff =
    sinceUs > electedUs &&
    leader !== undefined &&
    Array.from(replicas).some((node) => cutsBetween(leader!, node).length > 0);
  return sinceUs !== undefined && (leader === undefined || isContested || isCutOff)
    ? [...waits, { sinceUs, followsFault: true }]
    : waits;
}

function joins(links: LinkSet, one: NodeId, other: NodeId): boolean {
  return hasLink(links, one, other) || hasLink(links, other, one);
}
