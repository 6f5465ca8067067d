import type * as whole from "./recording.ts";

let recording: typeof whole | undefined;

/**
 * See `recording.ts`. That module depends on all metrics, so the web app's engine loads it only when a scenario sets
 * `run.record: metrics`.
 */
export const countingOnly: typeof whole.countingOnly = (...args) => recording!.countingOnly(...args);
export const needsHistory: typeof whole.needsHistory = (scenario) => recording!.needsHistory(scenario);

export const hasRecording: typeof whole.hasRecording = () => recording !== undefined;

export const loadRecording: typeof whole.loadRecording = async () => {
  if (recording !== undefined) return false;
  recording = await import("./recording.ts");
  return true;
};
