import { useSyncExternalStore } from "react";
import { readStorage, writeStorage } from "../browser/persisted-store.ts";

/** One navigation to a URL. Navigating to the same URL again counts as a new visit. */
export interface Visit {
  readonly hash: string;
  readonly count: number;
}

const ENTRY_STATE_KEY = "lightcone-note";
/** Maximum time that a navigation waits for `beforeLeaving`, in case a worker or storage has stopped responding. */
const MAX_LEAVE_MS = 10_000;

let visit: Visit | undefined;
const listeners = new Set<() => void>();
/** The fragment that the app last wrote or navigated to. */
let ownHash = "";
const entryListeners = new Set<(note: HistoryEntryState) => void>();
let leaveTask: (() => Promise<void>) | undefined;
let isLeaving = false;

/**
 * Returns the user's most recent navigation: its URL fragment and a sequence number. URL updates that the app makes
 * with `replaceUrl` or `pushEntry` do not count as navigations.
 */
export function visitNow(): Visit {
  // Attach the listeners on first use, since the user may navigate before any component subscribes.
  if (visit === undefined) {
    ownHash = location.hash;
    addEventListener("popstate", onPopState);
    addEventListener("hashchange", () => void onHashChange());
    preserveStateAcrossReload();
  }
  return (visit ??= { hash: location.hash, count: 0 });
}

export function useVisit(): Visit {
  return useSyncExternalStore(onVisit, visitNow);
}

/** State attached to the current browser history entry. It survives a reload but is never part of a link. */
export interface HistoryEntryState {
  /** ID of the autosaved run that belongs to this browser history entry. */
  readonly unsaved?: string;
  /**
   * The URL fragment that the teacher gave to the class. It is kept here because the current URL changes as the student
   * works.
   */
  readonly classHash?: string;
  /** The user's answer to the lesson's question: the index of the choice, or `skipped`. */
  readonly answer?: number | "skipped";
  readonly reason?: string;
  /** Whether the lesson editor is open. */
  readonly isEditing?: boolean;
  /** ID of this entry's edited work (see `backUpWork`). */
  readonly workId?: number | undefined;
  /** The playhead time if the run was playing when the user left. The position of a paused run is in the URL. */
  readonly atUs?: number;
  /**
   * ID of the navigation that opened the run. If two browser history entries have the same ID, moving back or forward
   * between them keeps the run open instead of reloading it.
   */
  readonly visit?: string;
  /**
   * Set if this history entry shows the map of consistency models instead of the run view. The value is the name of the
   * selected model, or an empty string for the default selection.
   */
  readonly models?: string | undefined;
  /**
   * Whether this browser history entry was added when the user opened the map of consistency models from the run view.
   * If so, going back closes the map and returns to the run.
   */
  readonly isAbove?: boolean;
}

export function historyEntryState(): HistoryEntryState {
  const state: unknown = history.state;
  return typeof state === "object" && state !== null ? state : {};
}

/** Replaces the current URL and history state if they changed. Does not trigger navigation or add a history entry. */
export function replaceUrl(hash: string, entryState: HistoryEntryState): void {
  if (isLeaving) return;
  const fullState = { ...entryState, visit: visitId() };
  if (hash === location.hash && JSON.stringify(fullState) === JSON.stringify(history.state)) return;
  history.replaceState(fullState, "", hash);
  ownHash = hash;
}

/**
 * Pushes a browser history entry for the open run. When the user navigates back from it, the run stays loaded and only
 * the `onEntry` listeners are called.
 *
 * @param currentState - State for the entry being left, which may not have been written yet.
 * @param nextState - State for the new entry.
 */
export function pushEntry(currentState: HistoryEntryState, nextState: HistoryEntryState): void {
  replaceUrl(location.hash, { ...historyEntryState(), ...currentState });
  history.pushState({ ...historyEntryState(), ...nextState }, "", location.hash);
}

/** Returns false if the user has started navigating to another URL. */
export function isUrlInSync(): boolean {
  return location.hash === ownHash;
}

/**
 * Calls `listener` when the user navigates back or forward between browser history entries that belong to the open run.
 * Returns a function that unsubscribes.
 */
export function onEntry(listener: (note: HistoryEntryState) => void): () => void {
  entryListeners.add(listener);
  return () => entryListeners.delete(listener);
}

/** Keeps the current page open during a navigation until `task` is done. By then, the history entry is the next page's. */
export function beforeLeaving(task: typeof leaveTask): void {
  leaveTask = task;
}

/** Navigates to a URL fragment, like a click on a link. */
export function goTo(hash: string): void {
  location.hash = hash;
}

function onVisit(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/**
 * Restores `history.state` from session storage after a reload. Chromium clears that state if the page changes its URL
 * between the start of a reload and the load of the new page.
 */
function preserveStateAcrossReload(): void {
  const saved = readStorage("sessionStorage", ENTRY_STATE_KEY);
  const [load] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  if (saved !== null && load?.type === "reload") history.replaceState(history.state ?? JSON.parse(saved), "");
  addEventListener("pagehide", () =>
    writeStorage("sessionStorage", ENTRY_STATE_KEY, JSON.stringify(history.state)),
  );
}

/** Returns an ID for the user's most recent navigation to a URL. The ID is unique across page loads. */
function visitId(): string {
  return `${performance.timeOrigin} ${visitNow().count}`;
}

/** Handles `popstate`, which fires before `hashchange` and also when the URL is unchanged. */
function onPopState(): void {
  if (historyEntryState().visit !== visitId()) return;
  ownHash = location.hash;
  for (const listener of entryListeners) listener(historyEntryState());
}

async function onHashChange(): Promise<void> {
  if (isLeaving) return;
  if (leaveTask !== undefined && historyEntryState().visit !== visitId()) {
    isLeaving = true;
    await Promise.race([leaveTask().catch(reportError), new Promise((end) => setTimeout(end, MAX_LEAVE_MS))]);
    isLeaving = false;
  }
  if (historyEntryState().visit === visitId()) return;
  ownHash = location.hash;
  visit = { hash: location.hash, count: visitNow().count + 1 };
  for (const listener of listeners) listener();
}

/** Returns whether the app was loaded from a local file, in which case its links do not work on other devices. */
export const isFile = (): boolean => location.protocol === "file:";

/** Returns a link to the app with the given URL fragment. It omits `?watch=1`, which would open the served file instead. */
export function linkTo(hash: string): string {
  const url = new URL(location.href);
  url.searchParams.delete("watch");
  url.hash = "";
  return url.href + hash;
}
