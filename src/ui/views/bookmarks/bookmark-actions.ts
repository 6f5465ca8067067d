import type { Bookmark } from "../../run/state/bookmarks-store.ts";
import { goToEvent, pauseAt } from "../../run/state/player.ts";
import { runNow } from "../../run/state/run-store.ts";

/**
 * Seeks to a bookmark's event. If the displayed branch does not have that event, seeks to the bookmark's time instead.
 */
export function goToBookmark({ event, timeUs }: Bookmark): void {
  const columns = runNow().data?.columns;
  if (event >= 0 && columns !== undefined && event < columns.length && columns.timeUs[event] === timeUs)
    goToEvent(event);
  else pauseAt(timeUs);
}
