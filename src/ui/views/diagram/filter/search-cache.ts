import type { RunInfo, RunData } from "../../../../session/index.ts";
import { filterNow } from "../../../run/state/filter-store.ts";
import { Search } from "./search.ts";

/** Time budget per frame for searching. */
const BUDGET_MS = 4;

const searches = new WeakMap<RunData, { readonly text: string; readonly search: Search }>();

/**
 * Advances the current search and returns it, with whether it has covered the whole run. Returns undefined if the query
 * is empty.
 */
export function currentSearch(
  info: RunInfo,
  data: RunData,
): { readonly search: Search; readonly isComplete: boolean } | undefined {
  const text = filterNow().search.trim();
  if (text === "") return undefined;
  let cached = searches.get(data);
  if (cached?.text !== text) searches.set(data, (cached = { text, search: new Search(info, data, text) }));
  return { search: cached.search, isComplete: cached.search.extend(BUDGET_MS) };
}
