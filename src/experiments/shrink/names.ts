import type { RawScenario } from "../fuzz/fuzz-target.ts";

/**
 * Applies `nameOf` to every string and key in plain data. A name that maps to undefined is removed, along with any list
 * or map that becomes empty.
 */
export function mapNames(value: unknown, nameOf: (name: string) => string | undefined): unknown {
  if (typeof value === "string") return nameOf(value);
  if (Array.isArray(value)) {
    const items = value.map((item) => mapNames(item, nameOf)).filter((item) => item !== undefined);
    return items.length === 0 && value.length > 0 ? undefined : items;
  }
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).flatMap(([key, part]): [string, unknown][] => {
    const [name, inner] = [nameOf(key), mapNames(part, nameOf)];
    return name === undefined || inner === undefined ? [] : [[name, inner]];
  });
  return entries.length === 0 && Object.keys(value).length > 0 ? undefined : Object.fromEntries(entries);
}

/** Returns a mapping that removes one numbered name and decrements the higher ones, so that `n1` to `nN` has no gap. */
export function removeName(letter: string, removed: number): (name: string) => string | undefined {
  return (name) => {
    const number = numberIn(name, letter);
    if (number === undefined || number < removed) return name;
    return number === removed ? undefined : `${letter}${number - 1}`;
  };
}

/** Returns a mapping that swaps two names. */
export function swapNames(one: string, other: string): (name: string) => string {
  return (name) => (name === one ? other : name === other ? one : name);
}

/** Returns the number in a name, such as 3 for `n3`. */
export function numberIn(name: string, letter: string): number | undefined {
  const rest = name.slice(letter.length);
  return name.startsWith(letter) && /^[1-9]\d*$/.test(rest) ? Number(rest) : undefined;
}

/** Returns all strings in plain data, including keys. */
export function stringsIn(value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(stringsIn);
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value as RawScenario).flatMap(([key, part]) => [key, ...stringsIn(part)]);
}

/** Returns all numbers in plain data. */
export function numbersIn(value: unknown): number[] {
  if (typeof value === "number") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(numbersIn) : [];
}
