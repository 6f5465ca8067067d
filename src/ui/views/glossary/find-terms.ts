import { terms, type Term } from "./terms.ts";

const byName = new Map(
  terms.flatMap((term) => term.names.map((name) => [name.toLowerCase(), term] as const)),
);

/** Matches longer names first, so that "sloppy quorum" does not match as "quorum". */
const anyName = new RegExp(
  `(?<![\\w-])(?:${[...byName.keys()].sort((a, b) => b.length - a.length).join("|")})s?(?![\\w-])`,
  "gi",
);

const PARTITIONED_DATA = /\b(?:streams?|shards?|topics?|Kafka|DynamoDB)\b/i;

/** Names that start with a term but mean something else. */
const OTHER_MEANING = /^(?:quorum queue|primary key)/i;

/** A segment of text: either plain text or a glossary term. */
export type Piece = string | { readonly text: string; readonly term: Term };

/** Returns the glossary term with this name, ignoring case. */
export function termNamed(name: string): Term | undefined {
  return byName.get(name.toLowerCase());
}

/**
 * Splits text into plain segments and glossary terms, marking only the first occurrence of each term. Terms in `known`
 * are skipped, and newly found terms are added to it.
 *
 * `lesson` is the full text that `text` comes from. If it mentions a system that divides its data, the bare word
 * "partition" is ambiguous, so only "network partition" and "stream partition" are marked.
 */
export function findTerms(text: string, known: Set<Term>, lesson = text): Piece[] {
  const pieces: Piece[] = [];
  let from = 0;
  for (const { 0: found, index } of text.matchAll(anyName)) {
    if (/^partition/i.test(found) && PARTITIONED_DATA.test(lesson)) continue;
    if (OTHER_MEANING.test(text.slice(index))) continue;
    const term = termNamed(found) ?? termNamed(found.replace(/s$/i, ""));
    if (term === undefined || known.has(term)) continue;
    known.add(term);
    if (index > from) pieces.push(text.slice(from, index));
    pieces.push({ text: found, term });
    from = index + found.length;
  }
  if (from < text.length) pieces.push(text.slice(from));
  return pieces;
}
