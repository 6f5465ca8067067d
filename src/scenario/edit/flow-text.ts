/** Formats a value as single-line YAML in flow style, such as `{ cut: [n1, n2], for: 2s }`. */
export function formatFlowYaml(value: unknown, isJson = false): string {
  if (isJson) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((part) => formatFlowYaml(part)).join(", ")}]`;
  if (typeof value !== "object" || value === null) return formatScalar(value);
  const pairs = Object.entries(value).map(([key, part]) => `${formatScalar(key)}: ${formatFlowYaml(part)}`);
  return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
}

/** Formats a scalar. Uses JSON, which is valid YAML, unless the value is safe as a plain string. */
function formatScalar(value: unknown): string {
  return typeof value === "string" && isPlainScalar(value) ? value : JSON.stringify(value);
}

/**
 * Returns whether YAML parses `text` as a string in any context without quotes. This holds for words and for numbers
 * with a unit.
 */
function isPlainScalar(text: string): boolean {
  return (
    /^[a-z\d][\w.%/>+*()-]*(?: [\w.%/>+*()-]+)*$/i.test(text) &&
    !/^(?:true|false|null)$/i.test(text) &&
    Number.isNaN(Number(text))
  );
}

/**
 * Returns whether a setting's text is used as is, without parsing it as YAML. This applies to plain strings and to text
 * that is too long to parse.
 */
export function isPlainValue(text: string): boolean {
  return text.length > 100_000 || isPlainScalar(text.replaceAll(",", ""));
}
