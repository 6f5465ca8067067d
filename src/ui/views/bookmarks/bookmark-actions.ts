import { formatTimestamp } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { addBookmarkAtPlayhead, type Bookmark } from "../../run/state/bookmarks-store.ts";
import { goToEvent, pauseAt } from "../../run/state/player.ts";
import { runNow } from "../../run/state/run-store.ts";

/** Bookmarks the playhead position and announces it to screen readers. */
export function bookmarkAndAnnounce(): void {
  const mark = addBookmarkAtPlayhead();
  if (mark !== undefined) announce(`Bookmarked ${formatTimestamp(mark.timeUs)}: ${mark.name}`);
}

/**
 * Seeks to a bookmark's event. If the displayed branch does not have that event, seeks to the bookmark's time instead.
 */
export function goToBookmark({ event, timeUs }: Bookmark): void {
  const columns = runNow().data?.columns;
  if (event >= 0 && columns !== undefined && event < columns.length && columns.timeUs[event] === timeUs)
    goToEvent(event);
  else pauseAt(timeUs);
}
