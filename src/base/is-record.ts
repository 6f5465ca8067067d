/** Returns whether a value is an object other than an array, such as a parsed JSON object or YAML mapping. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
