export { callerName } from "./caller.ts";
export { writeEdn } from "./edn.ts";
export * from "./entry.ts";
export { FORMAT_TITLES, type HistoryFormat } from "./detect-format.ts";
export type { FaultEntry } from "./fault-entry.ts";
export { jsonPlace, readJson } from "./json-text.ts";
export { writeJsonLines } from "./json-lines.ts";
export * from "./operation.ts";
export { historyFilesOf, readRecordingOf, type HistoryFile } from "./read-folder.ts";
export {
  isNoHistory,
  readHistory,
  readRecording,
  type ReadHistoryOptions,
  type Recording,
  isEntryFormat,
  keysAlreadyNamed,
} from "./read-history.ts";
export { sortedElements } from "./number-text.ts";
export * from "./transaction.ts";
export * from "./value.ts";
export { visitSteps } from "./visit-steps.ts";
export type { TextPieces } from "./text-pieces.ts";
