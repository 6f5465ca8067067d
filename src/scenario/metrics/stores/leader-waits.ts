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
import { reachableStores } from "../../topology/reachability.ts";
import { disturbancesOf } from "../recovery/disturbances.ts";
import { cachedLinks, isBlocking } from "../recovery/fault-periods.ts";

export interface LeaderWait {
  readonly sinceUs: number;
  /**
   * An earlier possible start of the wait. It is set if a fault slowed the old leader or disrupted its links before the
   * wait visibly began at `sinceUs`. The value is the start time of the earliest such fault. The leader still held its
   * role then, but may already have been unable to serve requests.
   */
  readonly impairedUs?: number | undefined;
  /** The record of the election that produced the new leader. Undefined if no new leader has been elected yet. */
  readonly election?: Note;
  /**
   * Whether a fault or load change may have caused this election. True if, since the previous election, a fault started
   * or ended or the load changed.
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
 * Returns the time spans in which one system waited for a leader, in time order. A wait begins at the start of the run,
 * or when the current leader crashes, is paused, steps down or loses contact with a majority. If a working leader is
 * replaced, the wait begins when its successor became a candidate.
 *
 * A wait does not count if the old leader resumes without an election.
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
   * The possible causes of the next election: faults that have slowed the current leader or disrupted its links. Keyed
   * by fault ID, in order of start time.
   */
  const impairments = new Map<number, { timeUs: number; isOver: boolean }>();
  /**
   * The time at which the leader crashed, was paused or lost contact with a majority. That failure is the cause of the
   * next election, so slowdowns and link faults from before this time are ignored.
   *
   * Stays undefined if an election had already begun, because the failure cannot have caused that election.
   */
  let disabledUs: number | undefined;
  /**
   * The leader's ID while a replica that it can reach is a candidate to replace it. Otherwise undefined.
   *
   * This is not updated while the leader is stopped or lacks a majority. It therefore shows whether the election began
   * before the leader failed.
   */
  let challenged: NodeId | undefined;
  /**
   * The time at which each node was last asked to become the leader, by an admin command or a leadership transfer. If a
   * node wins after such a request, the request counts as the cause of the election. Faults from before the request
   * then do not count toward the time to elect a leader.
   */
  const takeoverRequestedUs = new Map<NodeId, number>();
  /**
   * The time at which each current leader became a candidate. The `candidates` map drops a node as soon as it becomes
   * the leader, but the time is still needed if the program records the election win afterward.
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
      // There is no running leader, so the system is waiting for a new one. If the leader stopped just now, that wait
      // starts now. A leader that lost its majority earlier may still have served requests until now.
      //
      // If an election to replace the leader was already in progress, keep the earlier start time.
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
      // The leader can reach a majority. It may just have returned from a pause or partition, which started a wait for
      // a new leader (`sinceUs`). If another replica was already a candidate before that interruption, the interruption
      // did not cause the election. Clear `sinceUs`, so that the wait starts at the winner's candidacy instead.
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
      // A fault has ended, but an election that it caused can outlast it. Keep the fault in `impairments`, the possible
      // causes of the next election, in two cases:
      // - The system is already waiting for a new leader.
      // - A replica is a candidate, and the fault only degraded the leader or its links instead of blocking links.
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
  // If the system is still waiting for a leader at the end, report that wait only if a new leader can be expected. That
  // is the case if any of these holds:
  // - There is no running leader.
  // - An election to replace the leader is in progress.
  // - A partition has cut the leader off from a majority since it was elected.
  // A leader that lacks a majority for another reason, such as crashed followers, is not expected to be replaced.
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
