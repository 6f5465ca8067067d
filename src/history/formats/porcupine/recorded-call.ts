import type { Value } from "../../value.ts";

/** One operation as porcupine has it. Input and output are what the recorder's own model takes. */
export interface RecordedCall {
  readonly client: Value;
  /** Times in nanoseconds, or places in the file where there are no times. Undefined for a call that never returned. */
  readonly calledAt: number;
  readonly returnedAt: number | undefined;
  readonly input: Value;
  /** Undefined for a call that never returned. */
  readonly output: Value | undefined;
  readonly line: number;
  readonly column: number;
}

/** The meaning of one call, in the words of a history. */
export interface Meaning {
  readonly f: string;
  readonly key?: string;
  readonly input: Value;
  readonly type: "ok" | "fail" | "info";
  readonly output: Value;
  readonly error?: string;
}

/** The fields of an object by their names in lower case without `_` and `-`; undefined for what is no object. */
export function fieldsOf(value: Value | undefined): ReadonlyMap<string, Value> | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  const record = value as { readonly [name: string]: Value };
  const fields = new Map<string, Value>();
  for (const name of Object.keys(record)) fields.set(bareName(name), record[name]!);
  return fields;
}

/** A history has few names, and each of them in every line. */
const bareNames = new Map<string, string>();
const MOST_NAMES = 1000;

export function bareName(name: string): string {
  const known = bareNames.get(name);
  if (known !== undefined) return known;
  const bare = name.toLowerCase().replace(/[_-]/g, "");
  if (bareNames.size < MOST_NAMES) bareNames.set(name, bare);
  return bare;
}

/** The first of these fields that is there. */
export function firstOf(fields: ReadonlyMap<string, Value>, names: readonly string[]): Value | undefined {
  return fields.get(names.find((name) => fields.has(name)) ?? "");
}
