import { goToEvent } from "../../run/state/go-to.ts";
import { pause, seek } from "../../run/state/player.ts";
import { runNow } from "../../run/state/run-store.ts";
import type { Bookmark } from "../../run/state/bookmarks-store.ts";

/** Seeks to a bookmark's event, or to its time if the displayed branch has a different event or none at that index. */
export function goToBookmark({ event, timeUs }: Bookmark): void {
  const columns = runNow().data?.columns;
  if (event >= 0 && columns !== undefined && event < columns.length && columns.timeUs[event] === timeUs) {
    goToEvent(event);
    return;
  }
  pause();
  seek(timeUs);
}
