import { expect, test } from "vitest";
import { graphLayouts, type GraphGroup } from "../../../../src/ui/views/topology/graph/graph-layout.ts";

/** Lays out calls such as `a>b c`, which means that a calls b and c. */
function layout(text: string, expanded: readonly string[] = [], width = 980, height = 300) {
  const calls = text.split(",").flatMap((entry) => {
    const [from, to] = entry.trim().split(">");
    return to!.split(" ").map((one) => ({ from: from!, to: one }));
  });
  const groups = [...new Set(calls.flatMap(({ from, to }) => [from, to]))].map((name, index): GraphGroup => ({
    name,
    title: name,
    kind: name === "store" ? "store" : "service",
    nodes: [0, 1, 2].map((node) => 3 * index + node),
    isExpanded: expanded.includes(name),
  }));
  return graphLayouts(groups, calls).fit(width, height, []);
}

const SHOP =
  "users>ingress, ingress>frontend, frontend>auth catalog checkout, catalog>redis, redis>postgres, checkout>payments postgres";
const TWELVE = `${SHOP} shipping, frontend>search, search>indexer, payments>notifications`;

test.each([SHOP, TWELVE])("fits %s into the Run tab at 1280 × 720 without scaling", (text) => {
  const { width, height, groups, routes } = layout(text);
  expect(width).toBeLessThanOrEqual(980.01);
  expect(height).toBeLessThanOrEqual(300.01);
  for (const { source, target, label } of routes) {
    expect(source.x).toBeLessThan(target.x);
    expect(label).toBeDefined();
  }
  for (const { captions } of groups) expect(captions).toBeGreaterThan(0);
  for (const [index, a] of groups.entries())
    for (const b of groups.slice(index + 1))
      expect(Math.abs(a.x - b.x) >= (a.width + b.width) / 2 || Math.abs(a.y - b.y) >= a.height).toBe(true);
});

test.each([SHOP, TWELVE])("runs %s from top to bottom on a phone, without scaling", (text) => {
  const { width, routes } = layout(text, [], 390, 700);
  expect(width).toBe(390);
  for (const { source, target } of routes) expect(source.y).toBeLessThan(target.y);
});

test("lays out 100 services, a cycle and any name", () => {
  const tree = Array.from({ length: 99 }, (_, index) => `s${Math.floor(index / 3)}>s${index + 1}`);
  const { groups, routes } = layout([...tree, "s99>s0 constructor"].join());
  expect(new Set(groups.map(({ x, y }) => `${x} ${y}`)).size).toBe(101);
  expect(routes.flatMap(({ points }) => points).every(({ x, y }) => Number.isFinite(x + y))).toBe(true);
});

test.each([
  [980, 300],
  [200, 700],
])("attaches the loop of a service that calls itself to its mark at %d × %d", (width, height) => {
  const scene = layout("users>api, api>api db", [], width, height);
  const { source, target, points, label } = scene.routes.find(({ from, to }) => from === to)!;
  expect([source.group.name, target.group.name, scene.isVertical]).toEqual(["api", "api", width < height]);
  for (const { x, y } of [points[0]!, points.at(-1)!])
    expect(Math.abs(Math.hypot(x - source.x, y - source.y) - source.r)).toBeLessThan(6);
  for (const { x, y } of points)
    expect(Math.min(x, y, scene.width - x, scene.height - y)).toBeGreaterThanOrEqual(0);
  expect(label).toBeDefined();
});

test("expands a store to a ring inside its frame", () => {
  const { groups, places, links } = layout("orders>store", ["store"]);
  const { x, y, width, height } = groups[1]!;
  expect(links).toHaveLength(3);
  expect(places.map(({ isHidden }) => isHidden === true)).toEqual([true, true, true, false, false, false]);
  for (const place of places.slice(3)) {
    expect(Math.abs(place.x - x) + place.r).toBeLessThan(width / 2);
    expect(Math.abs(place.y - y) + place.r).toBeLessThan(height / 2);
  }
});

test("keeps the legend at full size when the graph shrinks to fit", () => {
  const chain = Array.from({ length: 30 }, (_, index) => `s${index}>s${index + 1}`);
  const { width, legendScale } = layout(chain.join(), [], 980);
  expect(width).toBeGreaterThan(2 * 980);
  expect((legendScale! * 980) / width).toBeCloseTo(1);
});

test("keeps siblings in the order in which they are defined", () => {
  const shards = layout("users>db, db>a b c d").groups.filter(({ group }) => group.name.length === 1);
  expect(shards.toSorted((a, b) => a.y - b.y).map(({ group }) => group.name)).toEqual(["a", "b", "c", "d"]);
});
