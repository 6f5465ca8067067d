/** Splits a search into lowercase words, all of which must match. */
export function searchWords(search: string): string[] {
  return search.toLowerCase().split(/\s+/).filter(Boolean);
}

/** Splits text into searchable tokens. */
export function tokensOf(text: string): string[] {
  return text.toLowerCase().split(/[\s|[\]]+/);
}

/**
 * Returns whether a word matches any token. Short words must match exactly, so `k1` does not match `k10`. Longer words
 * may match a substring.
 */
export function hasWord(tokens: readonly string[], word: string): boolean {
  return tokens.some((token) => token === word || (word.length > 2 && token.includes(word)));
}
