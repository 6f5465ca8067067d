import { create } from "zustand";
import { eventWords } from "../data/event-words.ts";
import { playheadNow } from "./playhead-store.ts";
import { runNow, useRun } from "./run-store.ts";
import { momentText } from "../../shared/format/time.ts";

/** A named position in the run. It is plain data so that it can be stored in a link. */
export interface Mark {
  /** The last event at this position, or −1 before the first event. */
  readonly event: number;
  readonly timeUs: number;
  readonly name: string;
}

interface MarksState {
  /** In chronological order, with at most one per event. */
  readonly marks: readonly Mark[];
}

export const useMarks = create<MarksState>(() => ({ marks: [] }));

/** Bookmarks are cleared when another run is opened, but survive edits. */
useRun.subscribe((now, before) => {
  if (now.source !== before.source) setMarks([]);
});

/** Bookmarks the playhead position. Returns the new bookmark, or the existing one at that event. */
export function markHere(): Mark | undefined {
  const { event, timeUs } = playheadNow();
  const { marks } = useMarks.getState();
  if (runNow().data === undefined) return undefined;
  const known = marks.find((mark) => mark.event === event);
  if (known !== undefined) return known;
  const mark = { event, timeUs, name: nameAt(event, timeUs) };
  setMarks([...marks, mark]);
  return mark;
}

/** Replaces all bookmarks, for example with those from a link or a file. */
export function setMarks(marks: readonly Mark[]): void {
  useMarks.setState({ marks: marks.toSorted((a, b) => a.event - b.event) });
}

export function renameMark(event: number, name: string): void {
  const { marks } = useMarks.getState();
  setMarks(marks.map((mark) => (mark.event === event ? { ...mark, name } : mark)));
}

export function deleteMark(event: number): void {
  setMarks(useMarks.getState().marks.filter((mark) => mark.event !== event));
}

/** Returns the default name of a bookmark, which describes its event. */
function nameAt(event: number, timeUs: number): string {
  const { info, data } = runNow();
  if (info === undefined || data === undefined || event < 0) return `at ${momentText(timeUs)}`;
  return eventWords(info, data, event);
}
