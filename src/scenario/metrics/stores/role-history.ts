import { isLeadingRole } from "../../../base/index.ts";
import type { Node, Note, NodeId } from "../../../runtime/index.ts";
import type { RunView } from "../metric.ts";

/** A node's role from a given time on. */
export interface RoleChange {
  readonly timeUs: number;
  readonly node: NodeId;
  /** Empty while the node is down or before it has recorded a role. */
  readonly role: string;
  readonly term: number;
  readonly isUp: boolean;
}

/** Returns the role changes of a run in order, from its `role` and `status` notes. */
export function roleChanges(notes: readonly Note[]): RoleChange[] {
  const now = new Map<NodeId, RoleChange>();
  const changes: RoleChange[] = [];
  for (const { kind, node, text, value, timeUs } of notes) {
    if (kind !== "role" && kind !== "status") continue;
    const before = now.get(node) ?? { timeUs, node, role: "", term: 0, isUp: true };
    const after =
      kind === "role" ? { ...before, timeUs, role: text, term: value } : withStatus(before, text, timeUs);
    now.set(node, after);
    changes.push(after);
  }
  return changes;
}

/** Applies a status change. A crash clears the role, but a pause does not. */
function withStatus(before: RoleChange, status: string, timeUs: number): RoleChange {
  return { ...before, timeUs, isUp: status === "up", role: status === "down" ? "" : before.role };
}

/** Returns each node's role at a given time. Omits nodes that have recorded no role or status change by then. */
export function rolesAt(notes: readonly Note[], timeUs: number): Map<NodeId, RoleChange> {
  const roles = new Map<NodeId, RoleChange>();
  for (const change of roleChanges(notes.filter((note) => note.timeUs <= timeUs)))
    roles.set(change.node, change);
  return roles;
}

/** Returns whether the node's program has a leader role. */
export function hasLeader({ program }: Node): boolean {
  return program.replication?.roles?.some(isLeadingRole) === true;
}

/**
 * Groups the view's replicas that satisfy `isIncluded` by system, because the terms of different systems are unrelated.
 */
export function replicasBySystem(
  { cluster, replicas }: RunView,
  isIncluded: (node: Node) => boolean,
): ReadonlySet<NodeId>[] {
  const systems = new Map<string | undefined, Set<NodeId>>();
  for (const node of cluster.nodes) {
    if (!node.isReplica || replicas?.has(node.id) === false || !isIncluded(node)) continue;
    systems.set(node.spec.group, (systems.get(node.spec.group) ?? new Set<NodeId>()).add(node.id));
  }
  return Array.from(systems.values());
}

/** Returns the running leader with the highest term at a given time. */
export function leaderAt(notes: readonly Note[], timeUs: number): RoleChange | undefined {
  let leader: RoleChange | undefined;
  for (const change of rolesAt(notes, timeUs).values()) {
    if (change.isUp && isLeadingRole(change.role) && change.term > (leader?.term ?? -1)) leader = change;
  }
  return leader;
}

/**
 * Returns the running leader that took its role after the one with the highest term did, as when two standbys are
 * promoted independently. The terms then do not say which of them prevails, except in a consensus protocol.
 */
export function findRivalLeader(members: readonly Node[], notes: readonly Note[]): NodeId | undefined {
  const ids = new Set(
    members.filter(({ program }) => program.replication?.usesConsensus !== true).map(({ id }) => id),
  );
  const own = notes.filter(({ node }) => ids.has(node));
  const roles = rolesAt(own, Infinity);
  const last = own.findLast(
    ({ kind, node }) => kind === "role" && roles.get(node)!.isUp && isLeadingRole(roles.get(node)!.role),
  )?.node;
  const highest = leaderAt(own, Infinity);
  return last === undefined || last === highest!.node ? undefined : last;
}

/**
 * The replica of a store that has been leader in the highest term. It may be a backup that promoted itself and has no
 * followers.
 */
interface LatestLeader {
  readonly node: NodeId;
  /** Whether the replica is up and still the leader at the end of the run. */
  readonly isRunning: boolean;
  /**
   * Whether this leader has the authoritative data, so that the search for lost updates can ignore down or paused
   * replicas. True if the leader is still running and at least half of the replicas are up.
   */
  readonly supersedesStopped: boolean;
}

export function findLatestLeader(members: readonly Node[], notes: readonly Note[]): LatestLeader | undefined {
  const ids = new Set(members.map(({ id }) => id));
  const own = notes.filter(({ node }) => ids.has(node));
  const running = leaderAt(own, Infinity);
  const later = own
    .filter(
      ({ kind, text, value }) => kind === "role" && isLeadingRole(text) && value > (running?.term ?? -1),
    )
    .sort((a, b) => a.value - b.value)
    .at(-1);
  const latest = later ?? running;
  const isRunning = later === undefined;
  const up = members.filter(({ status }) => status === "up").length;
  return latest && { node: latest.node, isRunning, supersedesStopped: isRunning && 2 * up >= members.length };
}
