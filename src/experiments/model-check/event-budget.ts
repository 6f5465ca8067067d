import type { Bounds } from "./bounds.ts";

/** The bounded resource that an event consumes, if any. Operation `i` has the cost `Cost.operation + i`. */
export const Cost = { none: 0, crash: 1, duplicate: 2, timeout: 3, operation: 4 } as const;

/** Bits per counter. A counter is at most 100, and there are at most 8 operations, so everything fits in 32 bits. */
const COUNTER_BITS = 7;
const COUNTER_MASK = (1 << COUNTER_BITS) - 1;

/**
 * Enforces the bounds on crashes, duplicates, timeouts and client operations. The amounts used so far are packed into
 * one integer: seven bits each for crashes, duplicates and timeouts, then one bit per operation.
 */
export class EventBudget {
  /** The bounds that have prevented at least one event. */
  readonly reachedBounds = new Set<"maxCrashes" | "maxDuplicates" | "maxTimeouts">();
  readonly #bounds: Bounds;

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
  }

  /**
   * Adds an event's cost to `spent`, the packed counters of the budget used so far. Returns the new counters, or -1 if
   * the bounds forbid the event.
   */
  spend(spent: number, cost: number): number {
    if (cost >= Cost.operation) {
      const bit = 1 << (3 * COUNTER_BITS + cost - Cost.operation);
      return (spent & bit) === 0 ? spent | bit : -1;
    }
    const name =
      cost === Cost.crash ? "maxCrashes" : cost === Cost.duplicate ? "maxDuplicates" : "maxTimeouts";
    if (this.#bounds[name] === Infinity) return spent;
    const shift = (cost - 1) * COUNTER_BITS;
    if (((spent >> shift) & COUNTER_MASK) < this.#bounds[name]) return spent + (1 << shift);
    this.reachedBounds.add(name);
    return -1;
  }
}
