import { XIcon } from "lucide-react";
import type { ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { bookmarkAndAnnounce, goToBookmark } from "./bookmark-actions.ts";
import { deleteBookmark, renameBookmark, useBookmarks } from "../../run/state/bookmarks-store.ts";
import "./marks.css";

/** Lists the bookmarks, with controls to go to, rename, and delete each one. */
export function BookmarkList(): ReactNode {
  const marks = useBookmarks((state) => state.marks);
  return (
    <section className="panel marks" aria-label="Bookmarks">
      <h2 className="panel-label">
        <span>Bookmarks</span>
        <button type="button" className="textual" onClick={bookmarkAndAnnounce}>
          Bookmark this time
        </button>
      </h2>
      <ul>
        {marks.map((mark) => (
          <li key={mark.event}>
            <button type="button" className="mark-time" onClick={() => goToBookmark(mark)}>
              {formatSeconds(mark.timeUs)}
              <span className="visually-hidden"> s: go to {mark.name}</span>
            </button>
            <input
              type="text"
              aria-label={`Name of the bookmark at ${formatSeconds(mark.timeUs)} s`}
              value={mark.name}
              onChange={(event) => renameBookmark(mark.event, event.currentTarget.value)}
            />
            <button
              type="button"
              className="small"
              aria-label={`Delete ${mark.name}`}
              onClick={() => deleteBookmark(mark.event)}
            >
              <XIcon />
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
