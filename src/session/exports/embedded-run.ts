import { savedRunOf, type ExportInput } from "./export-input.ts";

/**
 * The name of the header comment or field in which an export embeds the saved run, so that Lightcone can reopen the
 * run. The importer looks for this name only near the start of the file, so it ignores the same text inside a scenario.
 */
export const EMBEDDED_RUN_KEY = "lightcone.run";

/** Formats the saved run as one line of JSON without spaces, for formats that are split by line or word. */
export function formatEmbeddedRun(exportInput: ExportInput): string {
  return `${EMBEDDED_RUN_KEY}=${JSON.stringify(savedRunOf(exportInput)).replaceAll(" ", "\\u0020")}`;
}
