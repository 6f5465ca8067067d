import fuzzysort from "fuzzysort";
import type { SearchItem } from "./search-store.ts";

const MAX_RESULTS = 60;

/** Returns the items that match a query, best first. Ties keep their original order. */
export function rankItems(search: string, items: readonly SearchItem[]): SearchItem[] {
  const query = search.trim();
  if (query === "") return items.slice(0, MAX_RESULTS);
  // `fuzzysort.go` is not used because its sort is not stable.
  return items
    .map((item) => ({ item, score: scoreOf(query, item) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .slice(0, MAX_RESULTS)
    .map(({ item }) => item);
}

function scoreOf(query: string, { kind, title, detail = "" }: SearchItem): number {
  return fuzzysort.single(query, `${title} ${detail} ${kind}`)?.score ?? 0;
}
