const WORDS =
  "type process f key value time timeUs error index invoke ok fail info txn r w append read write cas get put add enqueue dequeue".split(
    " ",
  );
const BARE = new Map(WORDS.map((word) => [`:${word}`, word]));
/** Maps a word to the instance that string literals share, which compares and indexes objects fastest. */
const KNOWN = new Map(WORDS.map((word) => [word, word]));
/** The number of 7-bit characters that fit in the two 28-bit halves of a cache key. */
const MAX_WORD_LENGTH = 8;
const CACHE_BITS = 12;
/** A direct-mapped cache of recent words. `recentKeys` has the two halves of each word's key. */
const recent = Array.from({ length: 1 << CACHE_BITS }, () => "");
const recentKeys = new Int32Array(2 << CACHE_BITS);

/**
 * Returns `text.slice(from, to)`, without allocating if it is a short ASCII word that occurred recently. Histories
 * repeat their field names, operation names and keys, so this saves memory and speeds up comparisons.
 */
export function internSlice(text: string, from: number, to: number): string {
  if (to - from > MAX_WORD_LENGTH || to === from) return text.slice(from, to);
  let high = 0;
  let low = 0;
  for (let at = from; at < to; at++) {
    const code = text.charCodeAt(at);
    if (code === 0 || code > 0x7f) return text.slice(from, to);
    high = (high << 7) | (low >>> 21);
    low = ((low << 7) | code) & 0xfffffff;
  }
  const slot = Math.imul(low ^ Math.imul(high, 31), 0x9e3779b1) >>> (32 - CACHE_BITS);
  if (recentKeys[2 * slot] !== high || recentKeys[2 * slot + 1] !== low) {
    const word = text.slice(from, to);
    recent[slot] = KNOWN.get(word) ?? word;
    recentKeys[2 * slot] = high;
    recentKeys[2 * slot + 1] = low;
  }
  return recent[slot]!;
}

/** Strips the leading colon of an EDN keyword. */
export function withoutColon(name: string): string {
  if (name[0] !== ":") return name;
  return BARE.get(name) ?? name.slice(1);
}
