import { parseDocument } from "yaml";
import { isPlainValue } from "../edit/flow-text.ts";

/**
 * Parses text as a YAML value. Returns the text unchanged if it is a plain string, such as `1ms..5ms`, or cannot be
 * parsed.
 */
export function parseSettingValue(text: string): unknown {
  if (isPlainValue(text)) return text;
  if (isPlainNumber(text)) return Number(text);
  const parsed = parseDocument(text, { prettyErrors: false, logLevel: "silent" });
  if (parsed.errors.length > 0 || parsed.warnings.length > 0 || parsed.contents === null) return text;
  try {
    return parsed.toJS({ maxAliasCount: 0 }) as unknown;
  } catch {
    return text;
  }
}

/** Returns whether the text is a decimal number in its shortest form, which needs no YAML parser. */
export function isPlainNumber(text: string): boolean {
  return /^[\d.]+$/.test(text) && String(Number(text)) === text;
}
