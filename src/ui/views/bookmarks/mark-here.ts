import { momentText } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { markHere } from "../../run/state/marks-store.ts";

/** Bookmarks the playhead position and announces it to screen readers. */
export function markAndSay(): void {
  const mark = markHere();
  if (mark !== undefined) announce(`Marked ${momentText(mark.timeUs)}: ${mark.name}`);
}
