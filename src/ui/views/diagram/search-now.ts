import type { RunInfo } from "../../../session/index.ts";
import type { RunData } from "../../run/data/run-data.ts";
import { filterNow } from "../../run/state/filter-store.ts";
import { Search } from "./search.ts";

/** Work on a search that a frame can spare, ms. */
const BUDGET_MS = 4;

const searches = new WeakMap<RunData, { readonly text: string; readonly search: Search }>();

/** The search in a run, and whether all of it was searched; undefined without a search. */
export function searchNow(
  info: RunInfo,
  data: RunData,
): { readonly search: Search; readonly isComplete: boolean } | undefined {
  const text = filterNow().search.trim();
  if (text === "") return undefined;
  let known = searches.get(data);
  if (known?.text !== text) searches.set(data, (known = { text, search: new Search(info, data, text) }));
  return { search: known.search, isComplete: known.search.extend(BUDGET_MS) };
}
