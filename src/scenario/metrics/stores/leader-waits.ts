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
  /** The start of the earliest fault that impaired the leader before `sinceUs` (see `IMPAIRING`), if any. */
  readonly impairedUs?: number | undefined;
  /** The `elected` note that ends the wait. Undefined if the wait has not ended. */
  readonly election?: Note;
  /**
   * Whether the wait follows a fault. False if the leader stepped down although no fault has started or ended since the
   * previous election.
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
 * Returns the time spans in which one system waited for a leader, in time order. A wait begins:
 *
 * - at the start of the run,
 * - when the latest leader crashes, is paused, steps down or loses contact with a majority, or
 * - if none of these happens, when the leader's successor becomes a candidate.
 *
 * A wait does not count if the old leader resumes without an election.
 *
 * @param notes - The notes from the start of the run.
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
  // Higher load can starve a leader of CPU. The changes are sorted latest first.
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
  /** The faults that may cause the next election by impairing the leader, by ID and in time order. */
  const impairments = new Map<number, { timeUs: number; isOver: boolean }>();
  /**
   * The time at which the leader was stopped or partitioned, if no election was in progress then. Faults that only
   * impaired the leader before this time did not cause the next election.
   */
  let disabledUs: number | undefined;
  /**
   * Set to the leader if an election against it was already in progress the last time that it had a majority. That is,
   * one of the replicas that it could reach was a candidate.
   */
  let challenged: NodeId | undefined;
  /**
   * The time at which each node was last asked to take over. If that node wins, faults that impaired the old leader
   * before the request are not the cause of the election.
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
      // The old leader may have kept serving until now, even without a majority, so the wait starts now. If an election
      // was already in progress, keep the earlier start.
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
      // The leader can reach a majority again. If it was already being challenged before it was paused or partitioned,
      // that interruption did not start the wait, so reset `sinceUs`.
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
      // An election in progress can outlast the fault that caused it, so keep the ended fault as a possible cause.
      // Forget the fault if the leader is still working and either no node is a candidate or the fault was a partition.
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
    // The order of simultaneous notes depends on the program, so update only after the last one.
    if (isChanged && notes[index + 1]?.timeUs !== timeUs) {
      update(timeUs);
      isChanged = false;
    }
  }
  // Report an unfinished wait only if there is no leader, or the leader is contested or partitioned. A leader can also
  // lack a majority because its followers crashed or it was elected without one, but then it is not being replaced.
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
