/**
 * Stops the main thread before its heap is exhausted. Node stops a worker thread cleanly at its heap limit, but when
 * the main thread reaches the limit, V8 aborts the process.
 */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Fraction of the old generation that live objects may fill. */
const MAX_LIVE = 0.9;
/**
 * When this fraction of V8's old generation is in use, including garbage, `checkHeap` forces a garbage collection to
 * measure the live objects. The value is above the limit for live objects (`MAX_LIVE`), so that forced collections are
 * rare.
 */
const COLLECT_AT = 0.93;

export class HeapLimitError extends Error {}

/**
 * The largest size of the young generation so far. It stands in for the young generation's limit, which V8 does not
 * report. V8 grows the young generation to that limit as the heap fills.
 */
let youngBytes = 0;

/** @throws HeapLimitError if live objects nearly fill the heap. */
export function checkHeap(): void {
  const usage = oldGenerationUsage();
  // By default, V8 aborts the process if the old generation is over 80% full and several consecutive collections free
  // little memory. Turn that off before it can happen, so that this function can throw a clean error instead.
  if (usage > 0.7) setFlagsFromString("--no-detect-ineffective-gcs-near-heap-limit");
  if (usage < COLLECT_AT) return;
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
  if (oldGenerationUsage() > MAX_LIVE) throw new HeapLimitError();
}

/** Returns the used fraction of `--max-old-space-size`, including garbage. */
function oldGenerationUsage(): number {
  let usedBytes = 0;
  for (const space of getHeapSpaceStatistics()) {
    // V8's heap limit includes three semispaces, but `new_space` reports only two of them.
    if (space.space_name === "new_space") youngBytes = Math.max(youngBytes, 1.5 * space.space_size);
    else usedBytes += space.space_used_size;
  }
  return usedBytes / (getHeapStatistics().heap_size_limit - youngBytes);
}
