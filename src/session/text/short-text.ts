import { toCanonicalJson, type Value } from "../../history/index.ts";

const MAX_LENGTH = 60;

/** Formats and truncates a value for display. Returns an empty string for null or undefined. */
export function formatShortValue(value: Value | undefined): string {
  const text = value === null || value === undefined ? "" : toCanonicalJson(value);
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH - 1)}…` : text;
}
