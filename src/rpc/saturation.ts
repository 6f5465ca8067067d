import type { Saturation } from "../runtime/index.ts";
import type { Caller } from "./caller.ts";

/** Random arrivals seldom form a queue of this length: in M/M/1, a tenth of them find one at a utilization of 81%. */
const LONG_QUEUE = 10;

/** Counts a request that arrives at a concurrency limit, for which `waiting` others already wait. */
export function recordArrival(saturation: Saturation, waiting: number): void {
  saturation.requests++;
  if (waiting >= LONG_QUEUE) saturation.heldBack++;
}

/** Returns the saturation of a caller's bulkhead; undefined without a policy. */
export function saturationOf({ layers }: Caller): Saturation | undefined {
  return layers && { ...layers.saturation, heldBack: layers.saturation.heldBack + layers.counts.bulkhead };
}
