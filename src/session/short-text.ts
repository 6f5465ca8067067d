import { valueText, type Value } from "../history/index.ts";

const LONGEST = 60;

/** Formats and truncates a value for display. Returns an empty string for null or undefined. */
export function shortText(value: Value | undefined): string {
  const text = value === null || value === undefined ? "" : valueText(value);
  return text.length > LONGEST ? `${text.slice(0, LONGEST - 1)}…` : text;
}
