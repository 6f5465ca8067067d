import type * as whole from "./recording.ts";

let recording: typeof whole | undefined;

/** As in `recording.ts`, which the page's engine has behind this as soon as a document asks for counts only: it knows all metrics. */
export const countingOnly: typeof whole.countingOnly = (...args) => recording!.countingOnly(...args);
export const needsHistory: typeof whole.needsHistory = (scenario) => recording!.needsHistory(scenario);

export const hasRecording: typeof whole.hasRecording = () => recording !== undefined;

export const loadRecording: typeof whole.loadRecording = async () => {
  if (recording !== undefined) return false;
  recording = await import("./recording.ts");
  return true;
};
