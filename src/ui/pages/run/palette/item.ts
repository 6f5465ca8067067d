import { fuzzyScore } from "./fuzzy.ts";

/** A command or destination in the command palette. */
export interface PaletteItem {
  readonly id: string;
  /** One-word category, such as `node` or `moment`. */
  readonly kind: string;
  readonly title: string;
  /** Additional text to display and search, such as a time, a role, or a shortcut. */
  readonly detail?: string;
  readonly run: () => void;
}

const MAX_RESULTS = 60;

/** Returns the items that match a query, best first. Ties keep their original order. */
export function searchPaletteItems(search: string, items: readonly PaletteItem[]): PaletteItem[] {
  return items
    .map((item, order) => ({ item, order, score: scoreOf(search, item) }))
    .filter(({ score }) => score > -Infinity)
    .sort((a, b) => b.score - a.score || a.order - b.order)
    .slice(0, MAX_RESULTS)
    .map(({ item }) => item);
}

function scoreOf(search: string, { kind, title, detail = "" }: PaletteItem): number {
  return search.trim() === "" ? 0 : fuzzyScore(search, `${title} ${detail} ${kind}`);
}
