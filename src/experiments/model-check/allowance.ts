import type { Bounds } from "./bounds.ts";

/** The cost of an event: nothing, or one of what the bounds limit. Operations come last, each by its place. */
export const Cost = { none: 0, crash: 1, duplicate: 2, timeout: 3, operation: 4 } as const;

/** Bits of a count: it is 100 at most, and there are at most 8 operations. */
const WIDTH = 7;
const FIELD = (1 << WIDTH) - 1;

/**
 * What has happened of the things that the bounds limit, in one number: seven bits each for crashes, duplicates and time-outs, then
 * one for each operation.
 */
export class Allowance {
  /** The bounds that have kept something from happening. */
  readonly reached = new Set<"maxCrashes" | "maxDuplicates" | "maxTimeouts">();
  readonly #bounds: Bounds;

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
  }

  /** The number after an event of this cost; −1 where the bounds do not allow it. */
  spend(spent: number, cost: number): number {
    if (cost >= Cost.operation) {
      const bit = 1 << (3 * WIDTH + cost - Cost.operation);
      return (spent & bit) === 0 ? spent | bit : -1;
    }
    const name =
      cost === Cost.crash ? "maxCrashes" : cost === Cost.duplicate ? "maxDuplicates" : "maxTimeouts";
    if (this.#bounds[name] === Infinity) return spent;
    const shift = (cost - 1) * WIDTH;
    if (((spent >> shift) & FIELD) < this.#bounds[name]) return spent + (1 << shift);
    this.reached.add(name);
    return -1;
  }
}
