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
