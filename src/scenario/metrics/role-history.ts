import { isLeadingRole } from "../../base/index.ts";
import type { Node, Note, NodeId } from "../../cluster/index.ts";
import type { RunView } from "./metric.ts";

/** A node's role from a moment on. */
export interface RoleChange {
  readonly timeUs: number;
  readonly node: NodeId;
  /** Empty while the node is down, or before it said anything. */
  readonly role: string;
  readonly term: number;
  readonly isUp: boolean;
}

/** Changes of role, in order, from the notes `role` and `status` of a run. */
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

/** A crash ends a role, a pause does not. */
function withStatus(before: RoleChange, status: string, timeUs: number): RoleChange {
  return { ...before, timeUs, isUp: status === "up", role: status === "down" ? "" : before.role };
}

/** Each node's role at a moment; nodes without a note until then are missing. */
export function rolesAt(notes: readonly Note[], timeUs: number): Map<NodeId, RoleChange> {
  const roles = new Map<NodeId, RoleChange>();
  for (const change of roleChanges(notes.filter((note) => note.timeUs <= timeUs)))
    roles.set(change.node, change);
  return roles;
}

/** Whether the node's program has a leading role. */
export function hasLeader({ program }: Node): boolean {
  return program.roles?.some(isLeadingRole) === true;
}

/** Groups the replicas that a view counts and that pass `isIncluded` by system. The terms of different systems are unrelated. */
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

/** Of the nodes that are up and lead, the one with the highest term. */
export function leaderAt(notes: readonly Note[], timeUs: number): RoleChange | undefined {
  let leader: RoleChange | undefined;
  for (const change of rolesAt(notes, timeUs).values()) {
    if (change.isUp && isLeadingRole(change.role) && change.term > (leader?.term ?? -1)) leader = change;
  }
  return leader;
}

/** The leaders of one store at the end of a run. */
export interface FinalLeaders {
  /** The replicas that are up and lead. More than one is a split brain. */
  readonly running: readonly NodeId[];
  /** The leader of the highest term. It may have stopped or stepped down, or have promoted itself without any follower. */
  readonly latest: NodeId | undefined;
  /** Whether `latest` is among `running`. */
  readonly isLatestRunning: boolean;
}

export function findFinalLeaders(members: readonly Node[], notes: readonly Note[]): FinalLeaders {
  const ids = new Set(members.map(({ id }) => id));
  const changes = roleChanges(notes.filter(({ node }) => ids.has(node)));
  const isLeading = ({ isUp, role }: RoleChange): boolean => isUp && isLeadingRole(role);
  const running = Array.from(new Map(changes.map((change) => [change.node, change])).values()).filter(
    isLeading,
  );
  // The sort is stable, so a running leader is preferred to a former one of the same term.
  const latest = [...changes.filter(isLeading), ...running.toReversed()]
    .sort((a, b) => a.term - b.term)
    .at(-1);
  return {
    running: running.map(({ node }) => node),
    latest: latest?.node,
    isLatestRunning: latest !== undefined && running.includes(latest),
  };
}
