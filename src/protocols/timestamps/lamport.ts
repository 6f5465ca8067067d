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
  /** The node, which breaks ties (the paper's total order ⇒). */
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
