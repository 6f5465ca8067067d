import { entryOf, merge, type VectorClock } from "../timestamps.ts";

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
interface Addition {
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

/** PN-counter (Shapiro et al. 2011, specification 7): one G-counter for increments and one for decrements. */
export interface PnCounter {
  readonly added: GCounter;
  readonly taken: GCounter;
}

export const EMPTY_PN_COUNTER: PnCounter = { added: EMPTY_G_COUNTER, taken: EMPTY_G_COUNTER };

/** Applies an effect, whose amount may be negative. Effects must be delivered exactly once, in any order. */
export function changeBy({ added, taken }: PnCounter, { node, amount }: Addition): PnCounter {
  return amount < 0
    ? { added, taken: addTo(taken, { node, amount: -amount }) }
    : { added: addTo(added, { node, amount }), taken };
}

export function mergePnCounters(a: PnCounter, b: PnCounter): PnCounter {
  return { added: mergeGCounters(a.added, b.added), taken: mergeGCounters(a.taken, b.taken) };
}

export function balanceOf({ added, taken }: PnCounter): number {
  return totalOf(added) - totalOf(taken);
}
