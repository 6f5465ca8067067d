/**
 * Names of the leading role in different protocols: the node to which clients send their writes. A
 * proposer among several leads as long as it may propose: its ballot was promised to by a majority.
 */
const LEADING: ReadonlySet<string> = new Set(["leader", "primary", "head", "proposer"]);

/** True for the role that fault plans, metrics and the page mean by `leader`. */
export function isLeadingRole(role: string): boolean {
  return LEADING.has(role);
}

/** True for a leading role that excludes other nodes from accepting writes. A proposer among several leads only for one command. */
export function isExclusiveLeadingRole(role: string): boolean {
  return isLeadingRole(role) && role !== "proposer";
}

/** True for the role of a node that is trying to become the leader, such as a Paxos proposer in phase 1. */
export function isCandidateRole(role: string): boolean {
  return role === "candidate" || role === "preparing";
}
