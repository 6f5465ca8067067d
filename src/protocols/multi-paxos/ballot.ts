import type { NodeId } from "../../runtime/index.ts";

/** A proposal number (§2.2), ordered by round and then by proposer, so that each is unique to one proposer. */
export interface Ballot {
  readonly round: number;
  readonly node: NodeId;
}

/** A ballot lower than that of any proposal. */
export const NO_BALLOT: Ballot = { round: 0, node: -1 };

export function isLower(a: Ballot, b: Ballot): boolean {
  return a.round !== b.round ? a.round < b.round : a.node < b.node;
}

export function isSameBallot(a: Ballot, b: Ballot): boolean {
  return a.round === b.round && a.node === b.node;
}
