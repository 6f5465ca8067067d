import type { LinkState } from "../link/link-state.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { entryNote } from "../../shared/navigation/address.ts";
import { openingNow } from "../link/opened.ts";
import { keepWithoutName } from "./library.ts";

let hasTold = false;

/**
 * Autosaves edits in case the tab is closed. Resolves to the run's ID, or to undefined if storage fails. Only the first
 * failure is reported.
 */
export async function keepUnsaved(state: LinkState): Promise<string | undefined> {
  const kept = await keepWithoutName(state, entryNote().unsaved ?? openingNow().keptId);
  if (kept.ok) return kept.value;
  if (!hasTold) notify({ subject: "library", text: kept.error });
  hasTold = true;
  return undefined;
}
