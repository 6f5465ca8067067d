/** A JSON value: the input or output of an operation. */
export type Value = null | boolean | number | string | readonly Value[] | { readonly [key: string]: Value };

/**
 * Serializes a value as canonical JSON, so that two values are equal if and only if their strings are. Object keys are
 * sorted and -0 becomes 0. The result can serve as a Map key or a model state.
 */
export function toCanonicalJson(value: Value): string {
  if (typeof value === "number") return value === 0 ? "0" : String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(toCanonicalJson).join(",")}]`;
  const record = value as { readonly [key: string]: Value };
  const fields = Object.keys(record).sort();
  return `{${fields.map((name) => `${JSON.stringify(name)}:${toCanonicalJson(record[name]!)}`).join(",")}}`;
}

/** Converts a value to a key name. Strings are unchanged, and other values become canonical JSON. */
export function toKeyString(value: Value): string {
  return typeof value === "string" ? value : toCanonicalJson(value);
}
