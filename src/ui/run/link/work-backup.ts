import { readStorage, writeStorage } from "../../shared/browser/persisted-store.ts";
import { historyEntryState, replaceUrl } from "../../shared/navigation/url.ts";
import type { LinkState } from "./link-state.ts";

const KEY = "lightcone-work";
type Backup = { workId?: number; state?: LinkState; hash?: string };

/** Stores edited work synchronously, because its URL is written later. Pass `hash` once the URL has this work. */
export function backUpWork(state: LinkState, hash?: string): void {
  const { workId = Date.now() } = historyEntryState();
  replaceUrl(location.hash, { ...historyEntryState(), workId });
  // If storage is full, an older backup must not outlive the newer URL.
  if (!writeStorage("sessionStorage", KEY, JSON.stringify({ workId, state, hash })))
    writeStorage("sessionStorage", KEY, "{}");
}

/** Returns the work of the current history entry if the user reloaded or left before it reached the URL. */
export function workAheadOfUrl(): LinkState | undefined {
  const { workId, state, hash } = JSON.parse(readStorage("sessionStorage", KEY) ?? "{}") as Backup;
  return workId === historyEntryState().workId && hash !== location.hash ? state : undefined;
}
