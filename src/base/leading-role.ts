/**
 * Protocol-specific names for the leader, the node to which clients send writes. A Paxos proposer counts as a leader
 * while a majority has promised its ballot.
 */
const LEADING: ReadonlySet<string> = new Set(["leader", "primary", "head", "proposer"]);

/** Returns whether `role` is what fault plans, metrics and the UI mean by `leader`. */
export function isLeadingRole(role: string): boolean {
  return LEADING.has(role);
}

/**
 * Returns whether `role` is a leader role that excludes other nodes from accepting writes. A Paxos proposer does not
 * qualify, because it leads only for a single command.
 */
export function isExclusiveLeadingRole(role: string): boolean {
  return isLeadingRole(role) && role !== "proposer";
}

/**
 * Returns whether `role` belongs to a node that is trying to become the leader, such as a Paxos proposer in phase 1.
 */
export function isCandidateRole(role: string): boolean {
  return role === "candidate" || role === "preparing";
}
