import { create } from "zustand";
import { formatEventLabel } from "../data/event-labels.ts";
import { playheadNow } from "./playhead-store.ts";
import { runNow, useRun } from "./run-store.ts";
import { formatTimestamp } from "../../shared/format/time.ts";

/** A named position in the run. It is plain data so that it can be stored in a link. */
export interface Bookmark {
  /** Index of the last trace event that had been played when the bookmark was set, or −1 if there was none. */
  readonly event: number;
  readonly timeUs: number;
  readonly name: string;
}

interface BookmarksState {
  /** In chronological order, with at most one per event. */
  readonly marks: readonly Bookmark[];
}

export const useBookmarks = create<BookmarksState>(() => ({ marks: [] }));

/** Bookmarks are cleared when another run is opened, but survive edits. */
useRun.subscribe((now, before) => {
  if (now.source !== before.source) setBookmarks([]);
});

/** Bookmarks the playhead position. Returns the new bookmark, or the existing one at that event. */
export function addBookmarkAtPlayhead(): Bookmark | undefined {
  const { event, timeUs } = playheadNow();
  const { marks } = useBookmarks.getState();
  if (runNow().data === undefined) return undefined;
  const existing = marks.find((mark) => mark.event === event);
  if (existing !== undefined) return existing;
  const mark = { event, timeUs, name: nameAt(event, timeUs) };
  setBookmarks([...marks, mark]);
  return mark;
}

/** Replaces all bookmarks, for example with those from a link or a file. */
export function setBookmarks(marks: readonly Bookmark[]): void {
  useBookmarks.setState({ marks: marks.toSorted((a, b) => a.event - b.event) });
}

export function renameBookmark(event: number, name: string): void {
  const { marks } = useBookmarks.getState();
  setBookmarks(marks.map((mark) => (mark.event === event ? { ...mark, name } : mark)));
}

export function deleteBookmark(event: number): void {
  setBookmarks(useBookmarks.getState().marks.filter((mark) => mark.event !== event));
}

/** Returns the default name of a bookmark, which describes its event. */
function nameAt(event: number, timeUs: number): string {
  const { info, data } = runNow();
  if (info === undefined || data === undefined || event < 0) return `at ${formatTimestamp(timeUs)}`;
  return formatEventLabel(info, data, event);
}
