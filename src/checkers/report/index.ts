export { formatAnomalyPattern } from "./anomaly-labels.ts";
export { checkHistory, type CheckOptions, type RecordedEntry } from "./check.ts";
export * from "./check-report.ts";
export type { ConvergenceReport, ReportedElement, ElementsSummary } from "./elements.ts";
export type { Fault, ParseSummary, StalenessReport } from "./history-summaries.ts";
export { checkHistoryFile } from "./check-file.ts";
export { validateCheckOptions, type HistoryCheckOptions } from "./check-options.ts";
