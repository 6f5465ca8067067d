/** Finds the time spans in which a system waited for a new leader, from the roles of its replicas and the faults on their links. */
import { isCandidateRole, isLeadingRole } from "../../base/index.ts";
import {
  hasLink,
  whyMissed,
  type Cluster,
  type Fault,
  type LinkSet,
  type NodeId,
  type Note,
} from "../../cluster/index.ts";
import { cachedLinks, isBlocking } from "./fault-periods.ts";

export interface LeaderWait {
  readonly sinceUs: number;
  /** Given if a fault had impaired the leader before `sinceUs` without disabling it: the start of that fault, µs. */
  readonly impairedUs?: number | undefined;
  /** The `elected` note that ends it; undefined if it has not ended. */
  readonly election?: Note;
  /** False if the leader stepped down although no fault has begun or ended since the previous election. */
  readonly followsFault: boolean;
}

/** The faults under which a leader keeps running, but may be too slow or too hard to reach to keep its role. */
const IMPAIRING: ReadonlySet<Fault["do"]> = new Set([
  "slow",
  "slow-node",
  "lossy",
  "reorder",
  "cut",
  "partition",
  "isolate",
  "disk-slow",
  "disk-stall",
]);

/**
 * Returns the waits of one system in time order. A wait begins at the start of the run, or when the latest leader crashes, is paused,
 * steps down or loses contact with a majority, or else when its successor becomes a candidate. It does not count if that leader
 * takes over again without an election.
 *
 * @param notes - The notes from the start of the run.
 */
export function findLeaderWaits(
  cluster: Cluster,
  notes: readonly Note[],
  replicas: ReadonlySet<NodeId>,
): LeaderWait[] {
  const linksOf = cachedLinks(cluster);
  const terms = new Map<NodeId, number>();
  /** Since when each node has been a candidate, µs. */
  const candidates = new Map<NodeId, number>();
  /** The ids of the faults that had an effect on this system. */
  const ownFaults = new Set<number>();
  const stopped = new Set<NodeId>();
  const cuts = new Map<number, LinkSet>();
  const cutsBetween = (one: NodeId, other: NodeId) =>
    Array.from(cuts.values()).filter((links) => hasLink(links, one, other) || hasLink(links, other, one));

  const waits: LeaderWait[] = [];
  /** The latest leader, if it is up. */
  let leader: NodeId | undefined;
  let sinceUs: number | undefined = 0;
  let [isContested, followsFault, electedUs] = [false, true, 0];
  /** The latest fault that impairs the leader, unless the leader has crashed or been paused since. */
  let impairment: Note | undefined;
  /** When each leader had become a candidate, µs. Programs record `elected` before or after the new role. */
  const candidacies = new Map<NodeId, number | undefined>();
  const onElected = (election: Note): void => {
    const startUs =
      sinceUs ??
      candidates.get(election.node) ??
      candidacies.get(election.node) ??
      (impairment && election.timeUs);
    const impairedUs =
      impairment !== undefined && impairment.timeUs < startUs! ? impairment.timeUs : undefined;
    if (startUs !== undefined) waits.push({ sinceUs: startUs, impairedUs, election, followsFault });
    impairment = undefined;
    [sinceUs, isContested, followsFault, electedUs] = [undefined, false, false, election.timeUs];
  };
  const update = (timeUs: number): void => {
    const latest = Array.from(terms).reduce((a, b) => (b[1] > a[1] ? b : a), [-1, -Infinity])[0];
    const hadLeader = leader !== undefined;
    leader = latest < 0 || stopped.has(latest) ? undefined : latest;
    if (leader === undefined) {
      // A leader without a majority may still have been serving, unless an election was already in progress.
      sinceUs = hadLeader && !isContested ? timeUs : (sinceUs ?? timeUs);
      return;
    }
    const reached = Array.from(replicas).filter(
      (node) => node === leader || (!stopped.has(node) && cutsBetween(leader!, node).length === 0),
    );
    if (2 * reached.length <= replicas.size) sinceUs ??= timeUs;
    else if (!reached.some((node) => candidates.has(node))) sinceUs = undefined;
    isContested = sinceUs !== undefined && (isContested || candidates.size > 0);
  };

  let isChanged = false;
  for (const [index, note] of notes.entries()) {
    const { kind, node, text, value, timeUs, fault } = note;
    if (fault !== undefined && whyMissed(cluster, note) === undefined) {
      if (fault.nodes.some((id) => replicas.has(id))) {
        followsFault = true;
        ownFaults.add(value);
      }
      if (fault.nodes.includes(leader!) && IMPAIRING.has(fault.fault.do)) impairment = note;
      // An admin command is a more direct cause of an election.
      else if (fault.fault.do === "ask") impairment = undefined;
      const links = isBlocking(fault.fault) ? linksOf(note) : undefined;
      if (links !== undefined) cuts.set(value, links);
      isChanged ||= links !== undefined;
    } else if (kind === "fault-end") {
      followsFault ||= ownFaults.has(value);
      // An election in progress outlasts its cause, unless the candidates were cut off from a working leader.
      if (impairment?.value === value && (cuts.has(value) || candidates.size === 0)) impairment = undefined;
      isChanged = cuts.delete(value) || isChanged;
    } else if (kind === "elected" && replicas.has(node)) onElected(note);
    else if ((kind === "role" || kind === "status") && replicas.has(node)) {
      isChanged = true;
      if (kind === "status" && node === leader && text !== "up") impairment = undefined;
      const standsUs = candidates.get(node);
      if (kind === "role" || text === "down") {
        terms.delete(node);
        candidates.delete(node);
        candidacies.delete(node);
      }
      if (kind === "status" && text === "up") stopped.delete(node);
      else if (kind === "status") stopped.add(node);
      else if (isLeadingRole(text)) {
        terms.set(node, value);
        candidacies.set(node, standsUs);
      } else if (isCandidateRole(text)) candidates.set(node, standsUs ?? timeUs);
    }
    // The order of the notes of one instant depends on the program.
    if (isChanged && notes[index + 1]?.timeUs !== timeUs) {
      update(timeUs);
      isChanged = false;
    }
  }
  // A leader whose followers have crashed, or that was elected without a majority, is not being replaced.
  const isCutOff =
    sinceUs > electedUs &&
    leader !== undefined &&
    Array.from(replicas).some((node) => cutsBetween(leader!, node).length > 0);
  return sinceUs !== undefined && (leader === undefined || isContested || isCutOff)
    ? [...waits, { sinceUs, followsFault: true }]
    : waits;
}
