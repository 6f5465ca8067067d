import damerauLevenshtein from "damerau-levenshtein";

/**
 * Returns the known name that a misspelled name most likely refers to, or undefined if none is close. Matching is
 * case-insensitive and tries these rules in order:
 *
 * 1. The singular or plural form: "retries" matches "retry", not "tries".
 * 2. The smallest Damerau-Levenshtein distance (optimal string alignment), up to a third of the longer word's length.
 * 3. The same distance to part of a multiword name: "latncy" matches "latency mean", and "paxos" matches "multi-paxos".
 * 4. The first name with a common prefix of at least five letters: "elections" matches "elected".
 *
 * A name with the opposite meaning is never returned: "lifo" is not a misspelling of "fifo". Ties go to the earlier
 * name. Names longer than 64 characters are not compared.
 */
export function nearestName(wanted: string, names: readonly string[]): string | undefined {
  if (wanted.length > 64) return undefined;
  const word = wanted.toLowerCase();
  const opposites = OPPOSITES.flatMap(([a, b]) => [word.replace(a, b), word.replace(b, a)]);
  const known = names.filter(
    (name) => name.toLowerCase() === word || !opposites.includes(name.toLowerCase()),
  );
  return (
    known.find((name) => singular(name.toLowerCase()) === singular(word)) ??
    nearestBy(known, (name) => distanceWithin(word, name)) ??
    nearestBy(known, (name) => distanceToPart(word, name)) ??
    known.find((name) => hasCommonStem(word, name.toLowerCase()))
  );
}

const OPPOSITES = [
  ["lifo", "fifo"],
  ["filo", "fifo"],
  ["mru", "lru"],
  ["mfu", "lfu"],
  ["min", "max"],
  ["most", "least"],
  ["newest", "oldest"],
] as const;

function nearestBy(known: readonly string[], distanceTo: (name: string) => number): string | undefined {
  let best: string | undefined;
  let bestDistance = Infinity;
  for (const name of known) {
    const distance = name.length > 64 ? Infinity : distanceTo(name.toLowerCase());
    if (distance >= bestDistance) continue;
    best = name;
    bestDistance = distance;
  }
  return best;
}

/** Returns the edit distance, or Infinity if it exceeds a third of the longer word's length. */
function distanceWithin(a: string, b: string): number {
  const distance = damerauLevenshtein(a, b).steps;
  return distance <= Math.max(1, Math.floor(Math.max(a.length, b.length) / 3)) ? distance : Infinity;
}

/**
 * Returns the smallest edit distance between `word` and any sequence of consecutive words in the multiword `name`.
 * Returns Infinity if `word` has fewer than three letters, because it would match almost anything.
 */
function distanceToPart(word: string, name: string): number {
  const parts = name.split(SEPARATOR);
  const count = word.split(SEPARATOR).length;
  if (word.length < 3 || parts.length <= count) return Infinity;
  const rows = parts.slice(count - 1).map((_, from) => parts.slice(from, from + count).join(" "));
  return Math.min(...rows.map((row) => distanceWithin(word.replaceAll("-", " "), row)));
}

const SEPARATOR = /[ -]/;

function singular(word: string): string {
  return word.replace(/ies$/, "y").replace(/(?<=[^s])s$/, "");
}

/**
 * Returns whether two words share a prefix that has at least five letters and covers more than half of each word. For
 * example, "elections" and "elected" share "elect".
 */
function hasCommonStem(a: string, b: string): boolean {
  let same = 0;
  while (same < a.length && a[same] === b[same]) same++;
  return same >= 5 && same > Math.max(a.length, b.length) - same;
}
