import { shorten, type InputError } from "../../base/index.ts";
import type { LocatedEntry } from "../entry.ts";
import { isKey } from "./raw-entry.ts";
import { toKeyString, toCanonicalJson, type Value } from "../value.ts";

/**
 * Detects a history from `jepsen.independent`, which writes each value as a `[key value]` pair: `[x nil]` for a read,
 * `[x 3]` for a write, `[x [1 2]]` for a cas. All of these must hold:
 *
 * - No entry has a `key` field.
 * - The value of every invocation and `ok` is such a pair. In other histories, a read is invoked with just nil.
 * - Every `cas` has a nested pair. A plain `cas [1 2]` is an expected and a new value, not a key and a value.
 *
 * A history that only writes two-element vectors is detected by mistake. That is harmless, because a history without
 * reads is always valid.
 */
export function hasIndependentKeys(entries: readonly LocatedEntry[]): boolean {
  return (
    entries.length > 0 &&
    entries.every((entry) => entry.key === undefined && (!requiresPair(entry) || isKeyed(entry)))
  );
}

/**
 * Splits values in the `[key value]` form of `jepsen.independent` into separate `key` and `value` fields.
 *
 * An invocation or `ok` with any other value is an error. That can happen only if the user forced this form with
 * `--independent`.
 */
export function splitIndependentKeys(
  file: string,
  entries: readonly LocatedEntry[],
): { entries: LocatedEntry[]; errors: InputError[] } {
  const errors: InputError[] = [];
  const result = entries.map((entry) => {
    if (entry.key !== undefined) return entry;
    if (isPair(entry.value)) return { ...entry, key: toKeyString(entry.value[0]), value: entry.value[1] };
    if (requiresPair(entry)) errors.push(notAPairError(file, entry));
    return entry;
  });
  return { entries: result, errors };
}

/**
 * Returns whether the entry's value must be a `[key value]` pair. `fail` and `info` completions are exempt, because
 * they often hold an error or null instead.
 */
function requiresPair(entry: LocatedEntry): boolean {
  return entry.type === "invoke" || entry.type === "ok";
}

function isKeyed(entry: LocatedEntry): boolean {
  return (
    isPair(entry.value) &&
    (entry.f !== "cas" || (Array.isArray(entry.value[1]) && entry.value[1].length === 2))
  );
}

function isPair(value: Value): value is readonly [Value, Value] {
  return (
    Array.isArray(value) && value.length === 2 && isKey((value as readonly Value[])[0]!) && value[0] !== null
  );
}

function notAPairError(file: string, entry: LocatedEntry): InputError {
  const found = shorten(toCanonicalJson(entry.value));
  return {
    file,
    line: entry.line,
    column: entry.column,
    problem: `the value of this ${entry.f} must be a [key value] pair, not ${found}`,
    found,
    accepted: ["[key value]"],
  };
}
