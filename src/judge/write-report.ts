import type { Judgement } from "./judgement.ts";

/** Matches the script element that holds the reports in the HTML template. */
const EMPTY = /(<script id="judgements" type="application\/json">)[^<]*/;

/** Renders check reports as a self-contained HTML page by embedding them in `template`. */
export function writeReport(template: string, judgements: readonly Judgement[]): string {
  // Escape `<` so that history data cannot close the script element.
  const json = JSON.stringify(judgements).replaceAll("<", "\\u003c");
  return template.replace(EMPTY, (_, begin: string) => begin + json);
}
