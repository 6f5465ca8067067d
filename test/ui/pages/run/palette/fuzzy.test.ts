import { expect, test } from "vitest";
import { fuzzyScore } from "../../../../../src/ui/pages/run/palette/fuzzy.ts";
import { searchPaletteItems, type PaletteItem } from "../../../../../src/ui/pages/run/palette/item.ts";

const item = (title: string, kind = "command"): PaletteItem => ({ id: title, kind, title, run: () => {} });

test("matches all words in any order, and subsequences only from the start of a word", () => {
  expect(fuzzyScore("moment next", "Next moment")).toBeGreaterThan(0);
  expect(fuzzyScore("nm", "Next moment")).toBeGreaterThan(0);
  expect(fuzzyScore("xm", "Next moment")).toBe(-Infinity);
  expect(fuzzyScore("next node", "Next moment")).toBe(-Infinity);
  expect(fuzzyScore("pb", "partition of n1, healed by the end of that run")).toBe(-Infinity);
});

test("ranks word starts above substrings above subsequences, and shorter titles first on a tie", () => {
  const titles = ["Zoom out", "To the start", "Restart n1", "Step a rather big way"].map((title) =>
    item(title),
  );
  expect(searchPaletteItems("sta", titles).map(({ title }) => title)).toEqual([
    "To the start",
    "Restart n1",
    "Step a rather big way",
  ]);
  expect(searchPaletteItems("n1", [item("n1 leads"), item("n1")]).map(({ title }) => title)).toEqual([
    "n1",
    "n1 leads",
  ]);
});

test("matches the item kind, and lists all items in order for an empty query", () => {
  const items = [item("n1", "node"), item("Play")];
  expect(searchPaletteItems("node", items).map(({ title }) => title)).toEqual(["n1"]);
  expect(searchPaletteItems(" ", items)).toEqual(items);
});
