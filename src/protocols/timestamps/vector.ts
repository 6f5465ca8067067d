/**
 * A vector clock (Fidge, ACSC 1988; Mattern, Parallel and Distributed Algorithms 1989). Event a happened before event b
 * if and only if a's clock is `before` b's.
 *
 * Entry n of this dense array counts node n's events in the causal past. Missing entries are 0, so `[]` is the initial
 * clock and clocks of different lengths are comparable. Clocks are immutable, so they can be sent and stored without
 * copying.
 */
export type VectorClock = readonly number[];

export type Causality = "before" | "after" | "equal" | "concurrent";

export function entryOf(clock: VectorClock, node: number): number {
  return clock[node] ?? 0;
}

/** Returns the clock after one more event on `node`. */
export function increment(clock: VectorClock, node: number): VectorClock {
  const next = clock.slice();
  while (next.length <= node) next.push(0);
  next[node]!++;
  return next;
}

/**
 * Returns the entrywise maximum of two clocks. To apply the receive rule, the caller must then increment its own entry.
 */
export function merge(a: VectorClock, b: VectorClock): VectorClock {
  const [longer, shorter] = a.length < b.length ? [b, a] : [a, b];
  const merged = longer.slice();
  for (let node = 0; node < shorter.length; node++) merged[node] = Math.max(merged[node]!, shorter[node]!);
  return merged;
}

/** Returns the causal relation of `a` to `b`. */
export function compareVector(a: VectorClock, b: VectorClock): Causality {
  const aHasAll = includes(a, b);
  if (includes(b, a)) return aHasAll ? "equal" : "before";
  return aHasAll ? "after" : "concurrent";
}

/** Returns whether a ≥ b in every entry, meaning that the causal past of `a` includes that of `b`. */
export function includes(a: VectorClock, b: VectorClock): boolean {
  for (let node = 0; node < b.length; node++) if (b[node]! > entryOf(a, node)) return false;
  return true;
}
