import fuzzysort from "fuzzysort";
import type { SearchItem } from "./search-store.ts";

const MAX_RESULTS = 60;

/** A word of at most this length may be an acronym, such as SLO or CAP. */
const MAX_ACRONYM_LENGTH = 3;

/** How much a word counts in each field of an item. */
const WEIGHTS = { title: 8, keywords: 5, detail: 3, summary: 1 } as const;

/** Exceeds every other part of a score, so that whole words always rank first. */
const WHOLE_WORD_SCORE = 100;

/** Among equal matches, an overview ranks above the lessons, and they rank above the sections of the documentation. */
const KIND_BONUS: Readonly<Record<string, number>> = {
  concept: 2,
  tool: 2,
  page: 2,
  docs: -2,
  "known bug": -2,
};

/** Maps common search terms to the terms that the lessons use. Product names map to their underlying design. */
const SYNONYMS: Readonly<Record<string, string>> = {
  pacelc: "cap",
  dynamodb: "dynamo",
  cassandra: "dynamo",
  riak: "dynamo",
  scylladb: "dynamo",
  consul: "raft",
  kubernetes: "etcd",
  tikv: "raft",
  cockroachdb: "raft",
  mysql: "primary",
  "strong consistency": "linearizable",
  "strongly consistent": "linearizable",
  atomic: "linearizable",
  "2pc": "two phase commit",
  truetime: "spanner",
  "load balancer": "balancer",
};

const SYNONYM_PATTERN = new RegExp(`\\b(?:${Object.keys(SYNONYMS).join("|")})\\b`, "g");

/**
 * Returns the items that contain every word of a query, best first. Whole words rank above prefixes. Only if nothing
 * matches are letters matched loosely against the titles, which forgives omissions. Ties keep their original order.
 */
export function rankItems(search: string, items: readonly SearchItem[]): SearchItem[] {
  const words = wordsOf(search);
  if (words.length === 0) return items.slice(0, MAX_RESULTS);
  const synonyms = wordsOf(search.toLowerCase().replace(SYNONYM_PATTERN, (name) => SYNONYMS[name]!));
  // An acronym that some item contains must not also match as a prefix: SLO is not the start of "slow".
  const acronyms = [...words, ...synonyms].filter(
    (word) =>
      word.length <= MAX_ACRONYM_LENGTH && items.some((item) => fieldsOf(item).all.includes(` ${word} `)),
  );
  const scorers: readonly ((item: SearchItem) => number)[] = [
    (item) => Math.max(scoreOf(item, words, acronyms), scoreOf(item, synonyms, acronyms) - WEIGHTS.title),
    (item) => scoreOf(item, words, []),
    (item) => fuzzysort.single(search.trim(), item.title)?.score ?? 0,
  ];
  for (const scorer of scorers) {
    const found = items.map((item) => ({ item, score: scorer(item) })).filter(({ score }) => score > 0);
    if (found.length === 0) continue;
    found.sort((a, b) => b.score - a.score || a.item.title.length - b.item.title.length);
    return found.slice(0, MAX_RESULTS).map(({ item }) => item);
  }
  return [];
}

/** Returns 0 unless the item contains every word. The words in `acronyms` must match as a whole. */
function scoreOf(item: SearchItem, words: readonly string[], acronyms: readonly string[]): number {
  const fields = fieldsOf(item);
  const weightOf = (text: string): number =>
    WEIGHTS[FIELD_NAMES.find((name) => fields[name].includes(text)) ?? "summary"];
  let score = 0;
  for (const word of words) {
    if (fields.all.includes(` ${word} `)) score += WHOLE_WORD_SCORE + weightOf(` ${word} `);
    else if (acronyms.includes(word)) return 0;
    else if (fields.all.includes(` ${word}`)) score += WEIGHTS.title + weightOf(` ${word}`);
    else if (fields.title.includes(word)) score += WEIGHTS.title / 2;
    else return 0;
  }
  const phrase = words.join(" ");
  const isName = fields.names.includes(phrase);
  return score + (isName ? WEIGHTS.title / 2 : 0) + (KIND_BONUS[item.kind] ?? 0);
}

const FIELD_NAMES = ["title", "keywords", "detail"] as const;

/** The normalized words of an item's fields, each with a space on both sides. */
interface Fields extends Readonly<Record<(typeof FIELD_NAMES)[number] | "all", string>> {
  /** The title and its synonyms. Only overviews have synonyms: the keywords of a lesson are its topics. */
  readonly names: readonly string[];
}

/** A run can add thousands of items, and all of them are searched on every keystroke. */
const fieldCache = new WeakMap<SearchItem, Fields>();

function fieldsOf(item: SearchItem): Fields {
  let fields = fieldCache.get(item);
  if (fields === undefined) {
    const { title, keywords = [], detail = "", kind, summary = "" } = item;
    const padded = (...texts: readonly string[]): string => ` ${wordsOf(texts.join(" ")).join(" ")} `;
    const names = [title, ...((KIND_BONUS[kind] ?? 0) > 0 ? keywords : [])];
    fields = {
      title: padded(title),
      keywords: padded(...keywords),
      detail: padded(detail, kind),
      // The unstemmed title lets an unfinished word such as `retrie` match.
      all: `${padded(title, ...keywords, detail, kind, summary)}${title.toLowerCase()} `,
      names: names.map((name) => wordsOf(name).join(" ")),
    };
    fieldCache.set(item, fields);
  }
  return fields;
}

/** Splits a text into lowercase stems, so that `Retries` matches `retry` and `linearizability` matches `linearizable`. */
function wordsOf(text: string): string[] {
  return (text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? []).map((word) =>
    word
      .replace(/(?<=..ab)ility$/, "le")
      .replace(/(?<=..)ies$/, "y")
      .replace(/(?<=..[^su])s$/, ""),
  );
}
