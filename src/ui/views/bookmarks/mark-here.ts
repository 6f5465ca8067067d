import { momentText } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { markHere } from "../../run/state/marks-store.ts";

/** Marks the moment at the playhead and says so. */
export function markAndSay(): void {
  const mark = markHere();
  if (mark !== undefined) announce(`Marked ${momentText(mark.timeUs)}: ${mark.name}`);
}
