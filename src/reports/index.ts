export {
  REPORT_OPTIONS,
  type ReportFormat,
  type ReportHost,
  type ReportOptionName,
  type ReportOptions,
} from "./context.ts";
export type { Report, ReportSubject } from "./document.ts";
export { REPORT_FORMATS, writeReport } from "./formats.ts";
export { observeRun, type ObservedRun } from "./observe-run.ts";
