export * from "./export-run.ts";
export * from "./export-input.ts";
export * from "./format.ts";
export { isRunFile, readRunFile, savedRunSchema } from "./read-run-file.ts";
export { isTraceTruncated, readTraceFile, traceFormatOf } from "./read-trace-file.ts";
export { jepsenOmission } from "./jepsen.ts";
