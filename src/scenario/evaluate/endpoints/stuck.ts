/** Finds sagas and transfers that are unfinished at the end of a run, but are unlikely ever to finish. */
import { groupDigits, pluralize } from "../../../base/index.ts";
import type { Span } from "../../../runtime/index.ts";
import { minStalledWaitUs } from "../stalled-deliveries.ts";
import type { Traces } from "./traces.ts";

/** A saga or a transfer. */
interface Work {
  readonly start: Span;
  /** False if the work is in flight, or if it waits forever for one of its own calls. */
  readonly isFinished: boolean;
  /** The spans whose ends determine how long the work took, if it has finished. */
  readonly spans: readonly (Span | undefined)[];
  /** Whether the work is known to make no progress. If so, it can be stuck even if finished work took longer. */
  readonly isFailing?: boolean;
}

/**
 * Returns the work that has been unfinished for unusually long, using the same threshold as for pending messages. It
 * must also have taken longer than all finished work.
 */
export function findStuck<T extends Work>(traces: Traces, all: readonly T[], untilUs: number): T[] {
  let longestUs = 0;
  for (const { start, spans } of all.filter(({ isFinished }) => isFinished))
    for (const span of spans) longestUs = Math.max(longestUs, (span?.end?.timeUs ?? 0) - start.startUs);
  const minWaitUs = minStalledWaitUs(traces.cluster);
  return all.filter(({ start, isFinished, isFailing }) => {
    const ageUs = untilUs - start.startUs;
    return ageUs > minWaitUs && !isFinished && (ageUs > longestUs || isFailing === true);
  });
}

/** Returns a clause such as "2 of 9 sagas are stuck". */
export function describeStuck(count: number, total: number, noun: string): string {
  return `${groupDigits(count)} of ${pluralize(total, noun)} ${count === 1 ? "is" : "are"} stuck`;
}
