import { toCanonicalJson, type Value } from "../../history/index.ts";

const BEGIN = "\0";
const END = "\0.";

/**
 * Encodes a value as a string that supports appending and prefix comparison. A string encodes as itself, nil as the
 * empty string, and any other value as JSON between markers. Only nil and "" have the same encoding, and the encoding
 * of a + b is the concatenation of their encodings. Appending to a non-string value produces an encoding that no read
 * can return.
 */
export function encodeAppendable(value: Value): string {
  if (value === null) return "";
  if (typeof value === "string")
    return value.includes(BEGIN) ? value.replaceAll(BEGIN, BEGIN + BEGIN) : value;
  return BEGIN + toCanonicalJson(value) + END;
}

/** Formats a string produced by `encodeAppendable` for display. */
export function formatAppendable(text: string): string {
  const isMarked = text.startsWith(BEGIN) && !text.startsWith(BEGIN + BEGIN);
  const end = isMarked ? text.indexOf(END) : 0;
  const json = text.slice(1, end);
  const rest = isMarked ? text.slice(end + END.length) : text;
  const quoted = JSON.stringify(rest.replaceAll(BEGIN + BEGIN, BEGIN));
  if (!isMarked) return quoted;
  return rest === "" ? json : `${json} and ${quoted} after it`;
}
