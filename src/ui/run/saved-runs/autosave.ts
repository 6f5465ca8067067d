import type { LinkState } from "../link/link-state.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { historyEntryState } from "../../shared/navigation/url.ts";
import { currentRunOrigin } from "../link/run-origin.ts";
import { storeUnnamedRun } from "./stored-runs.ts";

let hasReportedFailure = false;

/**
 * Autosaves edits in case the tab is closed. Resolves to the run's ID, or to undefined if storage fails. Only the first
 * failure is reported.
 */
export async function autosaveRun(state: LinkState): Promise<string | undefined> {
  const saved = await storeUnnamedRun(state, historyEntryState().unsaved ?? currentRunOrigin().savedId);
  if (saved.ok) return saved.value;
  if (!hasReportedFailure) notify({ subject: "library", text: saved.error });
  hasReportedFailure = true;
  return undefined;
}
