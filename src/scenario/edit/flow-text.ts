/** Formats a value as single-line YAML in flow style, such as `{ cut: [n1, n2], for: 2s }`. */
export function flowText(value: unknown, isJson = false): string {
  if (isJson) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((part) => flowText(part)).join(", ")}]`;
  if (typeof value !== "object" || value === null) return scalarText(value);
  const pairs = Object.entries(value).map(([key, part]) => `${scalarText(key)}: ${flowText(part)}`);
  return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
}

/** Formats a scalar. Uses JSON, which is valid YAML, unless the value is safe as a plain string. */
function scalarText(value: unknown): string {
  return typeof value === "string" && isPlain(value) ? value : JSON.stringify(value);
}

/**
 * Returns whether YAML parses `text` as a string in any context without quotes. This holds for words and for numbers
 * with a unit.
 */
export function isPlain(text: string): boolean {
  return (
    /^[a-z\d][\w.%/>+*()-]*(?: [\w.%/>+*()-]+)*$/i.test(text) &&
    !/^(?:true|false|null)$/i.test(text) &&
    Number.isNaN(Number(text))
  );
}
