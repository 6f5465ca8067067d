import type { ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { Button, CloseButton, TextButton, TextInput } from "../../shared/components/controls.tsx";
import { goToBookmark } from "./bookmark-actions.ts";
import { bookmarkAndAnnounce } from "./add-bookmark.ts";
import { deleteBookmark, renameBookmark, useBookmarks } from "../../run/state/bookmarks-store.ts";
import "./marks.css";

/** Lists the bookmarks, with controls to go to, rename, and delete each one. */
export function BookmarkList(): ReactNode {
  const marks = useBookmarks((state) => state.marks);
  return (
    <section className="panel marks" aria-label="Bookmarks">
      <h2 className="panel-label">
        <span>Bookmarks</span>
        <TextButton onClick={bookmarkAndAnnounce}>Bookmark this time</TextButton>
      </h2>
      <ul>
        {marks.map((mark) => (
          <li key={mark.event}>
            <Button className="mark-time" onClick={() => goToBookmark(mark)}>
              {formatSeconds(mark.timeUs)}
              <span className="visually-hidden"> s: go to {mark.name}</span>
            </Button>
            <TextInput
              aria-label={`Name of the bookmark at ${formatSeconds(mark.timeUs)} s`}
              value={mark.name}
              onChange={(value) => renameBookmark(mark.event, value)}
            />
            <CloseButton label={`Delete ${mark.name}`} onClick={() => deleteBookmark(mark.event)} />
          </li>
        ))}
      </ul>
    </section>
  );
}
