import type { ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { useRun } from "../../run/state/run-store.ts";

/** Returns a note with the time of the displayed frame if that frame is stale, otherwise undefined. */
export function useStaleNote(subject: string): string | undefined {
  return useRun(({ frame, isFrameStale }) =>
    isFrameStale && frame !== undefined
      ? `Updating… ${subject} are from ${formatSeconds(frame.timeUs, 2)} s.`
      : undefined,
  );
}

/** Warns that the values below it are from a different time than the playhead. */
export function StaleNote(): ReactNode {
  const note = useStaleNote("The values below");
  return note !== undefined && <p className="stale-note strong">{note}</p>;
}
