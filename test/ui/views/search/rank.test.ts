import { expect, test } from "vitest";
import { rankItems } from "../../../../src/ui/views/search/rank.ts";
import type { SearchItem } from "../../../../src/ui/views/search/search-store.ts";

const item = (title: string, kind = "command"): SearchItem => ({ id: title, kind, title, run: () => {} });

const find = (search: string, titles: readonly string[]): string[] =>
  rankItems(
    search,
    titles.map((title) => item(title)),
  ).map(({ title }) => title);

test.each(["event next", "nke", "NEXT ", "evnt"])("matches %j to a title", (search) => {
  expect(find(search, ["Next key event", "Zoom out"])).toEqual(["Next key event"]);
});

test("omits titles that lack a word of the query", () => {
  expect(find("next node", ["Next key event"])).toEqual([]);
});

test("ranks a word prefix above a substring, and a shorter title above a longer one", () => {
  expect(find("sta", ["Zoom out", "Restart n1", "To the start"])).toEqual(["To the start", "Restart n1"]);
  expect(find("n1", ["n1 leads", "n1"])).toEqual(["n1", "n1 leads"]);
});

test("matches scattered letters only if no word matches", () => {
  const titles = ["Compare with another run and its", "Show or hide all charts"];
  expect(find("charts", titles)).toEqual(["Show or hide all charts"]);
  expect(find("charts", titles.slice(0, 1))).toEqual(titles.slice(0, 1));
});

test("ranks a whole word above a prefix, and matches an acronym only as a whole", () => {
  expect(find("read", ["Ready", "A stale read"])).toEqual(["A stale read", "Ready"]);
  expect(find("SLO", ["Slow node", "Sloppy quorum", "Alerts on SLOs"])).toEqual(["Alerts on SLOs"]);
});

test("matches all words in any order or inflection", () => {
  const titles = ["Known bad: a vote is forgotten in a crash, linearizable"];
  for (const search of ["vote is forgotten", "CRASH votes", "linearizability", "linear"])
    expect(find(search, titles), search).toEqual(titles);
  for (const search of ["vote lease", "serializability"]) expect(find(search, titles), search).toEqual([]);
});

test("keeps the order of items with equal scores", () => {
  const titles = ["Crash n1", "Crash n2", "Crash n3", "Crash n4", "Crash n5"];
  expect(find("crash", titles)).toEqual(titles);
});

test("matches the item kind, and lists all items in order for an empty query", () => {
  const items = [item("n1", "node"), item("Play")];
  expect(rankItems("node", items).map(({ title }) => title)).toEqual(["n1"]);
  expect(rankItems(" ", items)).toEqual(items);
});
