import { formatEventLabel } from "../../run/data/event-labels.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { formatTimestamp } from "../../shared/format/time.ts";
import { type Bookmark, useBookmarks, setBookmarks } from "../../run/state/bookmarks-store.ts";
import { announce } from "../../shared/components/announcer.tsx";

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

/** Returns the default name of a bookmark, which describes its event. */
function nameAt(event: number, timeUs: number): string {
  const { info, data } = runNow();
  if (info === undefined || data === undefined || event < 0) return `at ${formatTimestamp(timeUs)}`;
  return formatEventLabel(info, data, event);
}

/** Bookmarks the playhead position and announces it to screen readers. */
export function bookmarkAndAnnounce(): void {
  const mark = addBookmarkAtPlayhead();
  if (mark !== undefined) announce(`Bookmarked ${formatTimestamp(mark.timeUs)}: ${mark.name}`);
}
