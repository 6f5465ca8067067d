import type { Context, WrittenValue } from "../runtime/index.ts";

/**
 * A Lamport timestamp (Lamport, CACM 1978): the value of a logical clock at an event, and the event's node. A clock is
 * an integer that starts at 0.
 *
 * Clock condition: if a happened before b, then a's timestamp is less than b's. The converse does not hold, because
 * timestamps also order concurrent events.
 */
export interface LamportStamp {
  /** The clock value, which is at least 1. */
  readonly counter: number;
  /**
   * The node of the event. It breaks ties between equal clock values, which gives the total order that Lamport 1978
   * writes as ⇒.
   */
  readonly node: number;
}

/** Returns the clock after a local event or a send (rule IR1). */
export function tickLamport(clock: number): number {
  return clock + 1;
}

/** Returns the clock after receiving a message with the timestamp `counter` (rule IR2). */
export function receiveLamport(clock: number, counter: number): number {
  return Math.max(clock, counter) + 1;
}

/**
 * Compares two timestamps in the total order ⇒. Returns a negative number if `a` comes first, and 0 only for the same
 * event.
 */
export function compareLamport(a: LamportStamp, b: LamportStamp): number {
  return a.counter - b.counter || a.node - b.node;
}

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
  /**
   * The logical counter of the hybrid logical clock, which orders events that have the same physical component `l`. It
   * is never negative.
   */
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

/**
 * A TrueTime interval (Corbett et al., OSDI 2012, §3). It contains true time as long as the node's clock stays within
 * its bound: |local − true| ≤ uncertaintyUs.
 *
 * The bound is constant in this model. In Spanner, it grows between synchronizations and shrinks at each one.
 */
export interface TrueTime {
  /** The bounds of the interval, in microseconds, with earliest ≤ latest. */
  readonly earliest: number;
  readonly latest: number;
}

/** Computes `TT.now()` from the node's clock reading. */
export function trueTimeNow(localUs: number, uncertaintyUs: number): TrueTime {
  return { earliest: localUs - uncertaintyUs, latest: localUs + uncertaintyUs };
}

/**
 * Returns whether `timeUs` has definitely passed (`TT.after`). Commit wait ends when this holds for the commit
 * timestamp (§4.1.2).
 */
export function hasPassed(timeUs: number, now: TrueTime): boolean {
  return timeUs < now.earliest;
}

/** Returns whether `timeUs` has definitely not arrived (`TT.before`). */
export function isAhead(timeUs: number, now: TrueTime): boolean {
  return now.latest < timeUs;
}

/**
 * Records in the trace that a new version was created for a client's write. A retried write can create several
 * versions. The analysis of the run counts these records so that it does not report a write as lost when only one of
 * its versions was discarded.
 */
export function noteVersion({ operationId }: WrittenValue, ctx: Context): void {
  if (operationId !== undefined) ctx.annotate("version", "assigns a timestamp to the write", operationId);
}
