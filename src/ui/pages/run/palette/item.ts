import fuzzysort from "fuzzysort";

/** A command or destination in the command palette. */
export interface PaletteItem {
  readonly id: string;
  /** Short category name, such as `node` or `key event`. */
  readonly kind: string;
  readonly title: string;
  /** Additional text to display and search, such as a time, a role, or a shortcut. */
  readonly detail?: string;
  readonly run: () => void;
}

const MAX_RESULTS = 60;

/** Returns the items that match a query, best first. Ties keep their original order. */
export function searchPaletteItems(search: string, items: readonly PaletteItem[]): PaletteItem[] {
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

function scoreOf(query: string, { kind, title, detail = "" }: PaletteItem): number {
  return fuzzysort.single(query, `${title} ${detail} ${kind}`)?.score ?? 0;
}
