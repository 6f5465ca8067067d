import { toCanonicalJson, type Value } from "../../history/index.ts";
import { copiesWith, type Copy } from "./copies.ts";

/** Describes the first key, in sorted order, on which two copies differ. Returns undefined if all copies agree. */
export function findDifference(
  copies: readonly Copy[],
  isIgnored?: (key: string) => boolean,
): string | undefined {
  const keys = Array.from(new Set(copies.flatMap(({ contents }) => Array.from(contents.keys())))).sort();
  for (const key of keys) {
    if (isIgnored?.(key)) continue;
    const [one, ...others] = copiesWith(copies, key);
    const first = one?.contents.get(key);
    const other = others.find(
      ({ contents }) => formatOptionalValue(contents.get(key)) !== formatOptionalValue(first),
    );
    if (other !== undefined)
      return `${key} ${describe(one!.name, first, other.name, other.contents.get(key))}`;
  }
  return undefined;
}

/**
 * Describes how two values differ. For sets, names an element that only one of them contains. Otherwise, shows both
 * values.
 */
function describe(
  name: string,
  value: Value | undefined,
  otherName: string,
  other: Value | undefined,
): string {
  if (Array.isArray(value) && Array.isArray(other)) {
    const extra = findExtraElement(value, other);
    if (extra !== undefined) return `has ${formatTruncated(extra)} at ${name} and not at ${otherName}`;
    const missing = findExtraElement(other, value);
    if (missing !== undefined) return `has ${formatTruncated(missing)} at ${otherName} and not at ${name}`;
  }
  return `is ${formatTruncated(value)} at ${name} and ${formatTruncated(other)} at ${otherName}`;
}

function findExtraElement(one: readonly Value[], other: readonly Value[]): Value | undefined {
  const held = new Set(other.map(toCanonicalJson));
  return one.find((element) => !held.has(toCanonicalJson(element)));
}

const MAX_VALUE_LENGTH = 60;

function formatTruncated(value: Value | undefined): string {
  const text = formatOptionalValue(value);
  return text.length <= MAX_VALUE_LENGTH ? text : `${text.slice(0, MAX_VALUE_LENGTH - 1)}…`;
}

function formatOptionalValue(value: Value | undefined): string {
  return value === undefined ? "nothing" : toCanonicalJson(value);
}
