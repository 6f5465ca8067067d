export * from "./export-run.ts";
export * from "./facts.ts";
export * from "./format.ts";
export { isRunFile, readRunFile } from "./read-run-file.ts";
export { isTraceTruncated, readTraceFile } from "./read-trace-file.ts";
export { savedRunSchema } from "./saved-run-shape.ts";
export { jepsenOmission } from "./jepsen.ts";
