import type { RunInfo } from "../../../session/index.ts";
import type { RunState } from "../../run/state/run-store.ts";

/**
 * Returns the run that the current settings are compared with to find the user's changes. This is the run as it was
 * opened. If the user has since replaced the scenario with a different one, it is the current run.
 */
export function baselineOf({ opened, info }: RunState): RunInfo | undefined {
  const isDetached = info?.isLessonDetached === true || opened?.isLessonDetached === true;
  return isDetached && info?.title !== opened?.title ? info : opened;
}
