/** Formats a list as `a`, `a and b`, or `a, b and c`. */
export function formatWordList(words: readonly string[]): string {
  const last = words.at(-1) ?? "";
  return words.length < 2 ? last : `${words.slice(0, -1).join(", ")} and ${last}`;
}
