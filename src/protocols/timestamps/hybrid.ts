/**
 * A hybrid logical clock timestamp (Kulkarni, Demirbas, Madappa, Avva & Leone, OPODIS 2014, Figure 5).
 *
 * `l` is the greatest physical time that the node has seen, in microseconds, and `c` counts events with the same `l`.
 * If ε bounds the skew between any two physical clocks:
 *
 * - If e happened before f, then (l, c) of e is less than that of f (Theorem 1).
 * - l is never behind the node's physical clock (Theorem 2), and is at most ε ahead of it (Corollary 1).
 * - c is at most the number of events with the same l in the causal past (Corollary 2). It is at most N · (ε + 1) for N
 *   nodes whose clocks advance between any two of their own events (Corollary 3).
 *
 * If a physical clock is stepped back, l stays unchanged and c increases until the clock catches up.
 */
export interface HybridStamp {
  /** The physical component, in microseconds. */
  readonly l: number;
  /** The logical component, which is never negative. */
  readonly c: number;
}

/** The clock before the first event. */
export const HYBRID_START: HybridStamp = { l: 0, c: 0 };

/** Returns the clock after a local event or a send at physical time `physicalUs`. */
export function tickHybrid(clock: HybridStamp, physicalUs: number): HybridStamp {
  const l = Math.max(clock.l, physicalUs);
  return { l, c: l === clock.l ? clock.c + 1 : 0 };
}

/** Returns the clock after receiving a message with the timestamp `message`. */
export function receiveHybrid(clock: HybridStamp, message: HybridStamp, physicalUs: number): HybridStamp {
  const l = Math.max(clock.l, message.l, physicalUs);
  if (l === clock.l && l === message.l) return { l, c: Math.max(clock.c, message.c) + 1 };
  if (l === clock.l) return { l, c: clock.c + 1 };
  return { l, c: l === message.l ? message.c + 1 : 0 };
}

/**
 * Compares two timestamps, returning a negative number if `a` is earlier. Concurrent events on different nodes may
 * compare equal.
 */
export function compareHybrid(a: HybridStamp, b: HybridStamp): number {
  return a.l - b.l || a.c - b.c;
}
