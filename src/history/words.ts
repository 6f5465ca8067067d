const WORDS =
  "type process f key value time timeUs error index invoke ok fail info txn r w append read write cas get put add enqueue dequeue".split(
    " ",
  );
const KNOWN = new Map(WORDS.map((word) => [word, word]));
const BARE = new Map(WORDS.map((word) => [`:${word}`, word]));
const LONGEST = 8;

/** Interns words that are common in histories, which saves memory and speeds up comparisons. */
export function shared(text: string): string {
  return text.length <= LONGEST ? (KNOWN.get(text) ?? text) : text;
}

/** Strips the leading colon of an EDN keyword. */
export function withoutColon(name: string): string {
  if (!name.startsWith(":")) return name;
  return BARE.get(name) ?? name.slice(1);
}
