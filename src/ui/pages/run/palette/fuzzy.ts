/**
 * Scores a text against a query. Every query word must match, in any order. A word prefix scores highest, then a
 * substring, then a subsequence.
 *
 * @returns -Infinity if the text does not match.
 */
export function fuzzyScore(search: string, text: string): number {
  const where = text.toLowerCase();
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  let sum = 0;
  for (const word of words) {
    const score = scoreOf(word, where);
    if (score === -Infinity) return -Infinity;
    sum += score;
  }
  // Break ties in favor of the shorter text.
  return sum - where.length / 1_000;
}

const PREFIX_SCORE = 3;
const SUBSTRING_SCORE = 2;
const SUBSEQUENCE_SCORE = 1;
/** Maximum distance between matched letters. Without a limit, unrelated letters would match. */
const MAX_GAP = 8;

function scoreOf(word: string, text: string): number {
  const at = text.indexOf(word);
  if (at >= 0) return isWordStart(text, at) || hasPrefixMatch(word, text) ? PREFIX_SCORE : SUBSTRING_SCORE;
  return hasSubsequence(word, text) ? SUBSEQUENCE_SCORE : -Infinity;
}

function hasPrefixMatch(word: string, text: string): boolean {
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
    if (isWordStart(text, at)) return true;
  }
  return false;
}

function isWordStart(text: string, at: number): boolean {
  return at === 0 || !/[\p{L}\p{N}]/u.test(text[at - 1]!);
}

/**
 * Returns whether `word` is a subsequence of `text` that starts at a word boundary and has no gap longer than
 * `MAX_GAP`.
 */
function hasSubsequence(word: string, text: string): boolean {
  if (word.length < 2) return false;
  for (let start = text.indexOf(word[0]!); start >= 0; start = text.indexOf(word[0]!, start + 1)) {
    if (isWordStart(text, start) && followsFrom(word, text, start)) return true;
  }
  return false;
}

function followsFrom(word: string, text: string, start: number): boolean {
  let at = start;
  for (const letter of word.slice(1)) {
    const next = text.indexOf(letter, at + 1);
    if (next < 0 || next - at > MAX_GAP) return false;
    at = next;
  }
  return true;
}
