import { savedRunOf, type ExportFacts } from "./facts.ts";

/**
 * The name under which every export format embeds the saved run, in a header comment or field, so that Lightcone can
 * reopen it. Its position near the start of the file distinguishes it from the same text inside a scenario.
 */
export const CARRIED_NAME = "lightcone.run";

/** Formats the saved run as one line of JSON without spaces, for formats that are split by line or word. */
export function carriedLine(facts: ExportFacts): string {
  return `${CARRIED_NAME}=${JSON.stringify(savedRunOf(facts)).replaceAll(" ", "\\u0020")}`;
}
