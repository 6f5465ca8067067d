import type { Value } from "../../value.ts";

/** A Porcupine operation. Its input and output are in the format of the recorder's own model. */
export interface RecordedCall {
  readonly client: Value;
  /**
   * The call and return times in nanoseconds, or file positions if there are no timestamps. `returnedAt` is undefined
   * if the call never returned.
   */
  readonly calledAt: number;
  readonly returnedAt: number | undefined;
  readonly input: Value;
  /** Undefined for a call that never returned. */
  readonly output: Value | undefined;
  readonly line: number;
  readonly column: number;
}

/** A call interpreted as a history operation. */
export interface CallInterpretation {
  readonly f: string;
  readonly key?: string;
  readonly input: Value;
  readonly type: "ok" | "fail" | "info";
  readonly output: Value;
  readonly error?: string;
}

/**
 * Returns an object's fields, keyed by their normalized names (lowercase, without `_` or `-`). Returns undefined if the
 * value is not an object.
 */
export function fieldsOf(value: Value | undefined): ReadonlyMap<string, Value> | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  const record = value as { readonly [name: string]: Value };
  const fields = new Map<string, Value>();
  for (const name of Object.keys(record)) fields.set(normalizeFieldName(name), record[name]!);
  return fields;
}

/** A cache of normalized names. A history repeats the same few field names on every line. */
const normalizedNames = new Map<string, string>();
const MAX_CACHED_NAMES = 1000;

export function normalizeFieldName(name: string): string {
  const known = normalizedNames.get(name);
  if (known !== undefined) return known;
  const bare = name.toLowerCase().replace(/[_-]/g, "");
  if (normalizedNames.size < MAX_CACHED_NAMES) normalizedNames.set(name, bare);
  return bare;
}

/** Returns the value of the first of the named fields that is present. */
export function firstOf(fields: ReadonlyMap<string, Value>, names: readonly string[]): Value | undefined {
  return fields.get(names.find((name) => fields.has(name)) ?? "");
}
