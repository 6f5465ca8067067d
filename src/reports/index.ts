export {
  REPORT_OPTIONS,
  type ReportFormat,
  type ReportHost,
  type ReportOptionName,
  type ReportOptions,
} from "./context.ts";
export { prose, type Report, type ReportSubject } from "./document.ts";
export { defaultFormatOf, REPORT_FORMATS, writeReport } from "./formats.ts";
export { picturesOf, toHtml, type Picture } from "./html.ts";
export { observeRun, type ObservedRun, type ObservedSource } from "./observe-run.ts";
export * from "./study/cell-text.ts";
export { drawTradeOffs } from "./study/draw-trade-offs.ts";
export { findingsOf, type Finding, type PointFinding, type StudyFindings } from "./study/findings.ts";
export { summarizeStudy, type StudySummary } from "./study/summary.ts";
