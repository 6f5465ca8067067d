/** Clauses qualify a metric or a gauge, as in `latency p99 of c1 c2 from 2s`. */
import type { TextDiagnostic } from "../parse/diagnostic.ts";

export interface Word {
  readonly text: string;
  readonly offset: number;
}

export interface Clause {
  readonly keyword: Word;
  readonly values: readonly Word[];
}

/** Maps each clause keyword to a description of its value, such as "a time". */
export type ClauseKeywords = Readonly<Record<string, string>>;

/**
 * Splits text into its subject and the clauses that follow it. The first word, and the word after a keyword, are never
 * keywords.
 */
export function splitClauses(
  text: string,
  keywords: ClauseKeywords,
): { readonly subject: string; readonly clauses: readonly Clause[] } {
  const clauses: { keyword: Word; values: Word[] }[] = [];
  for (const { 0: word, index: offset } of Array.from(text.matchAll(/\S+/g)).slice(1)) {
    const last = clauses.at(-1);
    if (Object.hasOwn(keywords, word) && last?.values.length !== 0)
      clauses.push({ keyword: { text: word, offset }, values: [] });
    else last?.values.push({ text: word, offset });
  }
  return { subject: text.slice(0, clauses[0]?.keyword.offset), clauses };
}

/** Reports the first clause that is repeated or has no value. */
export function validateClauses(
  clauses: readonly Clause[],
  keywords: ClauseKeywords,
): TextDiagnostic | undefined {
  const seen = new Set<string>();
  for (const {
    keyword: { text, offset },
    values,
  } of clauses) {
    if (seen.has(text)) return { problem: `"${text}" is given twice`, offset };
    if (values.length === 0) return { problem: `"${text}" must be followed by ${keywords[text]!}`, offset };
    seen.add(text);
  }
  return undefined;
}
