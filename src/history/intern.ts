const WORDS =
  "type process f key value time timeUs error index invoke ok fail info txn r w append read write cas get put add enqueue dequeue".split(
    " ",
  );
const KNOWN = new Map(WORDS.map((word) => [word, word]));
const BARE = new Map(WORDS.map((word) => [`:${word}`, word]));
const MAX_WORD_LENGTH = 8;

/** Interns words that are common in histories, which saves memory and speeds up comparisons. */
export function internWord(text: string): string {
  return text.length <= MAX_WORD_LENGTH ? (KNOWN.get(text) ?? text) : text;
}

/** Strips the leading colon of an EDN keyword. */
export function withoutColon(name: string): string {
  if (!name.startsWith(":")) return name;
  return BARE.get(name) ?? name.slice(1);
}
