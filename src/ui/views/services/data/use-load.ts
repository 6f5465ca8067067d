import { useRun, useRunData } from "../../../run/state/run-store.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useSide } from "../../../run/state/sides.ts";
import { chartedWindow, loadOf, type RateWindow, type RunLoad } from "../../../../session/index.ts";

export interface LoadNow {
  readonly load: RunLoad;
  /** Index of the last metrics sample at or before the playhead. */
  readonly row: number;
  /** The samples over which to average a rate, so that it has the value that the charts show. */
  readonly window: RateWindow;
  /**
   * Time of the last change at or before the playhead: a metrics sample, or a change of a node's status or role. No
   * node's status changes between this time and the playhead.
   */
  readonly timeUs: number;
}

/**
 * Returns the run's load metrics (request rates, queue lengths, and so on) and the index of the sample at the playhead.
 * Returns undefined if no run is open. During a comparison, the result is for the run (A or B) that the calling
 * component shows.
 *
 * @param isFigure - Whether the chart next to the caller is the key figure instead of a standard chart.
 */
export function useLoad(isFigure = false): LoadNow | undefined {
  const { info, data } = useRunData();
  const { playhead } = useSide();
  const load = info === undefined || data === undefined ? undefined : loadOf(info, data);
  const changedUs = (): number => load?.lastChangeUs(playhead.getState().timeUs) ?? 0;
  usePlayhead(changedUs);
  // Rerender when new samples arrive, too. If the playhead is ahead of the simulation, the latest sample before the
  // playhead can change even though the playhead has not moved.
  useRun(changedUs);
  // Also update when the run finishes, because capacity estimates use the samples after the playhead too.
  useRun((state) => state.done);
  const timeUs = changedUs();
  return (
    load && { load, row: load.rowAt(timeUs), window: chartedWindow(info!, load, timeUs, isFigure), timeUs }
  );
}
