import { useRun } from "../state/run-store.ts";
import { usePlayhead } from "../state/playhead-store.ts";
import { useSide } from "../state/sides.ts";
import { loadOf, type RunLoad } from "./run-load.ts";

export interface LoadNow {
  readonly load: RunLoad;
  /** The last sample at the playhead: what shows it is drawn anew ten times a second of the run at most. */
  readonly row: number;
}

/** The load of this side's run at the playhead; undefined where nothing is open. */
export function useLoad(): LoadNow | undefined {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
  const { playhead } = useSide();
  const load = info === undefined || data === undefined ? undefined : loadOf(info, data);
  const rowNow = (): number => load?.rowAt(playhead.getState().timeUs) ?? -1;
  usePlayhead(rowNow);
  // The run may come to the playhead, too.
  useRun(rowNow);
  // Capacity estimates also use the samples after the playhead.
  useRun((state) => state.done);
  return load === undefined ? undefined : { load, row: rowNow() };
}
