import { beforeEach, expect, test } from "vitest";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import {
  deleteBookmark,
  renameBookmark,
  setBookmarks,
  useBookmarks,
} from "../../../../src/ui/run/state/bookmarks-store.ts";
import { addBookmarkAtPlayhead } from "../../../../src/ui/views/bookmarks/add-bookmark.ts";
import { usePlayhead } from "../../../../src/ui/run/state/playhead-store.ts";
import { useRun } from "../../../../src/ui/run/state/run-store.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";

const marks = (): string[] => useBookmarks.getState().marks.map(({ event, name }) => `${event} ${name}`);

beforeEach(() => {
  const info = infoOf(["n1"]);
  useRun.setState({ info, data: new RunData(info), source: { file: "a.yaml", text: "" } });
  setBookmarks([]);
});

test("keeps one renamable bookmark per event, in time order", () => {
  usePlayhead.setState({ event: -1, timeUs: 0 });
  expect(addBookmarkAtPlayhead()?.name).toBe("at 0 s");
  setBookmarks([{ event: 40, timeUs: 4, name: "later" }, ...useBookmarks.getState().marks]);
  renameBookmark(40, "the split");
  expect(marks()).toEqual(["-1 at 0 s", "40 the split"]);
  addBookmarkAtPlayhead();
  expect(marks().length).toBe(2);
  deleteBookmark(-1);
  expect(marks()).toEqual(["40 the split"]);
});

test("keeps bookmarks across an edit and clears them for another scenario", () => {
  setBookmarks([{ event: 3, timeUs: 4, name: "here" }]);
  useRun.setState({ version: 7 });
  expect(marks()).toEqual(["3 here"]);
  useRun.setState({ source: { file: "b.yaml", text: "" } });
  expect(marks()).toEqual([]);
});
