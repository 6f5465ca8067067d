import { formatTimestamp } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { addBookmarkAtPlayhead } from "../../run/state/bookmarks-store.ts";

/** Bookmarks the playhead position and announces it to screen readers. */
export function bookmarkAndAnnounce(): void {
  const mark = addBookmarkAtPlayhead();
  if (mark !== undefined) announce(`Bookmarked ${formatTimestamp(mark.timeUs)}: ${mark.name}`);
}
