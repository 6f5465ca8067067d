import { entryOf, merge, type VectorClock } from "../timestamps/vector.ts";

/**
 * G-counter (Shapiro, Preguiça, Baquero & Zawirski, "A comprehensive study of Convergent and Commutative Replicated
 * Data Types", 2011, specification 6).
 *
 * Holds the total added by each replica, indexed by replica ID. Missing entries are 0. Only a replica itself increases
 * its entry, so the greater of two entries is the newer one.
 */
export type GCounter = VectorClock;

export const EMPTY_G_COUNTER: GCounter = [];

/** An effect for operation-based replication. It must be delivered exactly once, in any order. */
export interface Addition {
  readonly node: number;
  /** The amount to add. Must not be negative for a G-counter. */
  readonly amount: number;
}

export function addTo(counter: GCounter, { node, amount }: Addition): GCounter {
  const next = counter.slice();
  while (next.length <= node) next.push(0);
  next[node] = entryOf(counter, node) + amount;
  return next;
}

/** Merges two states by taking the entrywise maximum. */
export const mergeGCounters: (a: GCounter, b: GCounter) => GCounter = merge;

export function totalOf(counter: GCounter): number {
  return counter.reduce((sum, amount) => sum + amount, 0);
}
