import type { Operation } from "../../runtime/index.ts";

/** The limits of the state space to explore. */
export interface Bounds {
  /**
   * The network model.
   *
   * - `once`: each message is delivered once, at any time.
   * - `lossy`: like `once`, and dropping a message is a separate step.
   * - `set`: a message stays in flight and can be delivered any number of times, as in most TLA+ specifications.
   * - `late`: like `once`, but a message that its receiver would ignore is not delivered and stays in flight.
   *
   * `late` cannot check liveness. It still finds every invariant violation that `once` finds, because the deliveries
   * that it skips would not change any node's state.
   */
  readonly messages: "late" | "once" | "lossy" | "set";
  /** Whether an fsync completes in the step that issues it, so that no crash can intervene. */
  readonly isDiskInstant: boolean;
  /** Client operations. Each is sent at most once, at any time, to any replica. */
  readonly operations: readonly Operation[];
  readonly maxCrashes: number;
  /**
   * Maximum number of duplicated messages. Does not apply if `messages` is `set`, the network model in which every
   * message can be delivered any number of times.
   */
  readonly maxDuplicates: number;
  /**
   * Maximum number of timers that fire, across all nodes. Infinity means no limit.
   *
   * Unlimited timers can send unlimited heartbeats, which would make the state space infinite. So if this is Infinity
   * and `messages` is `late`, identical in-flight messages are merged into one.
   */
  readonly maxTimeouts: number;
  /** The highest term, ballot or epoch that a node is allowed to reach. */
  readonly maxTerms: number;
  /** Maximum number of commands in one node's log, including leaders' no-op entries. */
  readonly maxEntries: number;
  /** Whether to use symmetry reduction for interchangeable nodes. */
  readonly isSymmetric: boolean;
}

export const NO_BOUNDS: Bounds = {
  messages: "late",
  isDiskInstant: true,
  operations: [],
  maxCrashes: 0,
  maxDuplicates: 0,
  maxTimeouts: Infinity,
  maxTerms: Infinity,
  maxEntries: Infinity,
  isSymmetric: false,
};

/** The bounded resource that an event consumes, if any. Operation `i` has the cost `Cost.operation + i`. */
export const Cost = { none: 0, crash: 1, duplicate: 2, timeout: 3, operation: 4 } as const;

/**
 * Bits for each of the three counters of crashes, duplicates and timeouts. Each counts to at most 100. The three
 * counters (21 bits) and one bit for each of at most 8 client operations fit in a 32-bit integer.
 */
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
