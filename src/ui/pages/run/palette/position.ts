import { parseDuration } from "../../../../base/index.ts";

/** A position in the run, as typed by the user. */
export type TypedPosition = { readonly timeUs: number } | { readonly event: number };

/** Parses a time (`2.1s`, `2.1`, `120ms`) or an event number (`#12,431`). Returns undefined for any other text. */
export function parseTypedPosition(text: string): TypedPosition | undefined {
  const typed = text.trim();
  const number = /^#\s*(\d[\d,]*)$/.exec(typed)?.[1];
  if (number !== undefined) return { event: Number(number.replaceAll(",", "")) };
  if (/^\d+(\.\d+)?$/.test(typed)) return { timeUs: Number(typed) * 1e6 };
  if (!/^[\d.]/.test(typed)) return undefined;
  const duration = parseDuration(typed);
  return duration.ok && duration.value >= 0 ? { timeUs: duration.value } : undefined;
}
