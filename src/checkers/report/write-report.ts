import type { CheckReport } from "./check-report.ts";

/** Matches the script element that holds the reports in the HTML template. */
const REPORTS_ELEMENT = /(<script id="reports" type="application\/json">)[^<]*/;

/** Renders check reports as a self-contained HTML page by embedding them in `template`. */
export function writeReport(template: string, reports: readonly CheckReport[]): string {
  // Escape `<` so that history data cannot close the script element.
  const json = JSON.stringify(reports).replaceAll("<", "\\u003c");
  return template.replace(REPORTS_ELEMENT, (_, begin: string) => begin + json);
}
