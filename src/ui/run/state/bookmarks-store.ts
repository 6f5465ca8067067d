import { create } from "zustand";
import { useRun } from "./run-store.ts";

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
