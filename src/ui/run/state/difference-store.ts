import { create } from "zustand";
import type { Divergence } from "../../../session/index.ts";
import { playheadNow, type Playhead } from "./playhead-store.ts";
import { useCompared } from "./run-store.ts";

/** The difference between the main run and the compared run, within the part simulated for both. */
export interface Difference {
  /** The first divergence, or undefined if none has been found. */
  readonly divergence: Divergence | undefined;
  /** Whether both runs are complete and identical. */
  readonly isSame: boolean;
  /** For each node, the time of its first event that differs between the two runs, or Infinity if none differs. */
  readonly lanesFromUs: readonly number[];
  /** Nodes whose state differs at the playhead. */
  readonly nodes: readonly number[];
}

export const noDifference: Difference = { divergence: undefined, isSame: false, lanesFromUs: [], nodes: [] };

/**
 * Store that holds how the two runs differ while the user compares them side by side. `CompareTopology` keeps it up to
 * date.
 */
export const useDifference = create<Difference>(() => noDifference);

/** Returns the length of the runs' common prefix in events, or Infinity if no divergence has been found. */
export function sharedEvents(): number {
  return useDifference.getState().divergence?.event ?? Infinity;
}

/**
 * Returns the event in the compared run that corresponds to the main run's event `event` at time `timeUs`. Before the
 * runs diverge, this is the event with the same index. After that, it is the compared run's last event at or before
 * `timeUs`.
 */
function comparedEventAt(event: number, timeUs: number): number {
  const columns = useCompared.getState().data?.columns;
  if (columns === undefined || event < 0) return -1;
  return event < Math.min(sharedEvents(), columns.length) ? event : columns.lastAt(timeUs);
}

/** Returns the compared run's event at the playhead. */
export function comparedEvent(): number {
  const { event, timeUs } = playheadNow();
  return comparedEventAt(event, timeUs);
}

/** Returns the main playhead, mapped to the events of the compared run. */
export function comparedPlayhead(): Playhead {
  const now = playheadNow();
  const seenEvent = comparedEventAt(now.seenEvent, now.seenUs);
  return { ...now, event: comparedEvent(), seenEvent };
}
