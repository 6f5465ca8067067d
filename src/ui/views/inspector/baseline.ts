import type { RunInfo } from "../../../session/index.ts";
import type { RunState } from "../../run/state/run-store.ts";

/**
 * Returns the baseline against which changed settings are detected. This is the run as it was opened, or the current
 * run if a different scenario has since replaced it.
 */
export function baselineOf({ opened, info }: RunState): RunInfo | undefined {
  const isDetached = info?.isLessonDetached === true || opened?.isLessonDetached === true;
  return isDetached && info?.title !== opened?.title ? info : opened;
}
