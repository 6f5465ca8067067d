/** A value in one line, as it may stand inside of braces: `{ cut: [n1, n2], for: 2s }`. */
export function flowText(value: unknown, isJson = false): string {
  if (isJson) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((part) => flowText(part)).join(", ")}]`;
  if (typeof value !== "object" || value === null) return scalarText(value);
  const pairs = Object.entries(value).map(([key, part]) => `${scalarText(key)}: ${flowText(part)}`);
  return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
}

/** Quoted where YAML could make something else of it; JSON is YAML. */
function scalarText(value: unknown): string {
  return typeof value === "string" && isPlain(value) ? value : JSON.stringify(value);
}

/** True of words and of numbers with a unit, which YAML reads as the text that they are, wherever they stand. */
export function isPlain(text: string): boolean {
  return (
    /^[a-z\d][\w.%/>+*()-]*(?: [\w.%/>+*()-]+)*$/i.test(text) &&
    !/^(?:true|false|null)$/i.test(text) &&
    Number.isNaN(Number(text))
  );
}
