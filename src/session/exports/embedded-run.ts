import { savedRunOf, type ExportInput } from "./export-input.ts";

/**
 * The name under which every export format embeds the saved run, in a header comment or field, so that Lightcone can
 * reopen it. Its position near the start of the file distinguishes it from the same text inside a scenario.
 */
export const EMBEDDED_RUN_KEY = "lightcone.run";

/** Formats the saved run as one line of JSON without spaces, for formats that are split by line or word. */
export function formatEmbeddedRun(facts: ExportInput): string {
  return `${EMBEDDED_RUN_KEY}=${JSON.stringify(savedRunOf(facts)).replaceAll(" ", "\\u0020")}`;
}
