/** Returns whether a value is an object other than an array, such as a parsed JSON object or YAML mapping. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns `value` if it is a record, and an empty record otherwise. */
export function asRecord(value: unknown): Record<string, unknown> {
  return isRecord(value) ? value : {};
}

/** Formats a string as it is, a missing value as an empty string, and anything else as JSON. */
export function formatPlainValue(value: unknown): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" ? value : JSON.stringify(value);
}

export function withoutKeys(
  record: Readonly<Record<string, unknown>>,
  keys: readonly string[],
): Record<string, unknown> {
  return Object.fromEntries(Object.entries(record).filter(([key]) => !keys.includes(key)));
}

/** Replaces `Object.fromEntries`, which is many times slower for a few entries. No key may be `__proto__`. */
export function recordOf<T>(entries: Iterable<readonly [name: string, value: T]>): Record<string, T> {
  const record: Record<string, T> = {};
  for (const [name, value] of entries) record[name] = value;
  return record;
}

/** Returns whether two values are deeply equal. They must be plain data without cycles or functions. */
export function isDeepEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  const left = a as Readonly<Record<string, unknown>>;
  const right = b as Readonly<Record<string, unknown>>;
  const keys = Object.keys(left);
  if (keys.length !== Object.keys(right).length) return false;
  return keys.every((key) => Object.hasOwn(right, key) && isDeepEqual(left[key], right[key]));
}

/**
 * Returns a copy of `object` with additional fields. Use it instead of a spread for objects that hot code reads: when
 * fields follow a leading spread, V8 gives each copy its own hidden class, which makes every access to it slow.
 */
export function withFields<T extends object, Added extends object>(object: T, added: Added): T & Added {
  return Object.assign({}, object, added);
}
