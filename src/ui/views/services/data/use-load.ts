import { useRun } from "../../../run/state/run-store.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useSide } from "../../../run/state/sides.ts";
import { loadOf, type RunLoad } from "./run-load.ts";

export interface LoadNow {
  readonly load: RunLoad;
  /** The last sample at the playhead. */
  readonly row: number;
  /** A time at which all nodes have the status that they have at the playhead, µs. It changes only with a sample, status or role. */
  readonly timeUs: number;
}

/** The load of this side's run at the playhead; undefined where nothing is open. */
export function useLoad(): LoadNow | undefined {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
  const { playhead } = useSide();
  const load = info === undefined || data === undefined ? undefined : loadOf(info, data);
  const changedUs = (): number => load?.lastChangeUs(playhead.getState().timeUs) ?? 0;
  usePlayhead(changedUs);
  // The run may come to the playhead, too.
  useRun(changedUs);
  // Capacity estimates also use the samples after the playhead.
  useRun((state) => state.done);
  const timeUs = changedUs();
  return load === undefined ? undefined : { load, row: load.rowAt(timeUs), timeUs };
}
