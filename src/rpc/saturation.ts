import type { Saturation } from "../runtime/index.ts";
import type { RpcClient } from "./rpc-client.ts";

/**
 * The queue length that indicates saturation. Random arrivals alone rarely form a queue this long: in an M/M/1 queue at
 * 81% utilization, only 10% of arrivals find one.
 */
const LONG_QUEUE = 10;

/** Counts a request that arrives at a concurrency limit while `waiting` others are queued. */
export function recordArrival(saturation: Saturation, waiting: number): void {
  saturation.requests++;
  if (waiting >= LONG_QUEUE) saturation.heldBack++;
}

/** Returns the saturation of a caller's bulkhead, or undefined if the caller has no policy. */
export function saturationOf({ layers }: RpcClient): Saturation | undefined {
  return layers && { ...layers.saturation, heldBack: layers.saturation.heldBack + layers.counts.bulkhead };
}
