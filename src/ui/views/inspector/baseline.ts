import type { RunInfo } from "../../../session/index.ts";
import type { RunState } from "../../run/state/run-store.ts";

/** Returns the run that changed values are compared with: the one that was opened, unless another scenario has replaced it. */
export function baselineOf({ opened, info }: RunState): RunInfo | undefined {
  const isDetached = info?.isLessonDetached === true || opened?.isLessonDetached === true;
  return isDetached && info?.title !== opened?.title ? info : opened;
}
