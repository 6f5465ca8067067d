import { readStorage, writeStorage } from "../../shared/browser/persisted-store.ts";
import { historyEntryState } from "../../shared/navigation/url.ts";
import type { LinkState } from "./link-state.ts";

const KEY = "lightcone-work";

interface Backup {
  readonly workId: number;
  readonly state: LinkState;
  /** The ID of the work in browser storage. */
  readonly savedId: string | undefined;
  /** The URL fragment, once it has this work. */
  readonly hash: string | undefined;
}

/** Stores edited work synchronously, because its URL is written later. */
export function backUpWork(backup: Backup): void {
  // If storage is full, an older backup must not outlive the newer URL.
  if (!writeStorage("sessionStorage", KEY, JSON.stringify(backup))) writeStorage("sessionStorage", KEY, "{}");
}

/** Returns the work of the current history entry if the user reloaded or left before it reached the URL. */
export function workAheadOfUrl(): Backup | undefined {
  const backup = JSON.parse(readStorage("sessionStorage", KEY) ?? "{}") as Backup;
  const isOwn = backup.workId !== undefined && backup.workId === historyEntryState().workId;
  return isOwn && backup.hash !== location.hash ? backup : undefined;
}
