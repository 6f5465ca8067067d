const WORDS =
  "type process f key value time timeUs error index invoke ok fail info txn r w append read write cas get put add enqueue dequeue".split(
    " ",
  );
const BARE = new Map(WORDS.map((word) => [`:${word}`, word]));
/** Maps a word to the instance that string literals share, which compares and indexes objects fastest. */
const KNOWN = new Map(WORDS.map((word) => [word, word]));
/** V8 represents a longer slice as a view of its source, which the cache would then keep alive. */
const MAX_WORD_LENGTH = 12;
/** A direct-mapped cache of recent words. Its size is a power of two. */
const recent = Array.from({ length: 4096 }, () => "");

/**
 * Returns `text.slice(from, to)`, without allocating if it is a short word that occurred recently. Histories repeat
 * their field names, operation names and keys, so this saves memory and speeds up comparisons.
 */
export function internSlice(text: string, from: number, to: number): string {
  if (to - from > MAX_WORD_LENGTH) return text.slice(from, to);
  let hash = 0;
  for (let at = from; at < to; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0;
  const slot = hash & (recent.length - 1);
  const cached = recent[slot]!;
  let isSame = cached.length === to - from;
  for (let at = from; isSame && at < to; at++) isSame = cached.charCodeAt(at - from) === text.charCodeAt(at);
  if (isSame) return cached;
  const word = text.slice(from, to);
  return (recent[slot] = KNOWN.get(word) ?? word);
}

/** Strips the leading colon of an EDN keyword. */
export function withoutColon(name: string): string {
  if (name[0] !== ":") return name;
  return BARE.get(name) ?? name.slice(1);
}
