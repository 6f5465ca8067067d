import { describe, expect, test } from "vitest";
import { layoutCluster, type ClusterInput } from "../../../../src/ui/views/topology/cluster-layout.ts";
import { visibleFaults } from "../../../../src/ui/views/topology/links.tsx";
import { homeOf } from "../../../../src/ui/views/topology/partition-sides.ts";
import {
  fractionAtWall,
  isCrowded,
  pointBetween,
  toRelativePosition,
  withPositions,
  type Place,
} from "../../../../src/ui/views/topology/scene.ts";

const range = (from: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => from + index);

/** Lays out sides of the given sizes. The clients are spread over the replicas. */
function layout(sizes: readonly number[], clients: number, more: Partial<ClusterInput> = {}) {
  let count = 0;
  const sides = sizes.map((size) => range((count += size) - size, size));
  const first = count + (more.bridges?.length ?? 0);
  const homes = range(0, clients).map((index) => ({ node: first + index, home: (index * 3) % count }));
  const input = {
    sides,
    bridges: [],
    clients: homes,
    width: 980,
    height: 300,
    labelHeight: 27,
    prefersRow: false,
    ...more,
  };
  return { ...layoutCluster(input), links: [], sides, homes };
}

describe.each([
  [980, 300, false],
  [400, 240, true],
  [390, 300, false],
  [1500, 600, false],
])("at %d × %d", (width, height, prefersRow) => {
  test.each([
    [[1], 1],
    [[3], 2],
    [[5], 3],
    [[2, 3], 2],
    [[1, 2, 2], 2],
    [[7], 4],
    [[9], 40],
    [[25], 2],
  ])("keeps sides of %j and %d clients apart, in view and on their side of each wall", (sizes, clients) => {
    const scene = layout(sizes, clients, { width, height, prefersRow });
    const shown = scene.places.filter(({ isHidden }) => isHidden !== true);
    for (const [index, a] of shown.entries()) {
      expect(Math.min(a.x, a.y, scene.width - a.x, scene.height - a.y)).toBeGreaterThanOrEqual(a.r);
      for (const b of shown.slice(index + 1))
        expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThanOrEqual(a.r + b.r);
    }
    const wallsBefore = (node: number): number =>
      scene.walls.filter(({ x }) => x < scene.places[node]!.x).length;
    expect(scene.sides.map((side) => side.map(wallsBefore))).toEqual(
      sizes.map((size, index) => Array.from({ length: size }, () => index)),
    );
    if (sizes.length === 2)
      for (const { node, home } of scene.homes) expect(wallsBefore(node)).toBe(wallsBefore(home));
  });
});

// The sizes of a lesson's topology and of one side of a pair on a projector of 1280 × 720, at 20 px per 12 units.
test.each([
  [[5], 3, 530, 140],
  [[2, 3], 2, 530, 150],
  [[1, 4], 2, 260, 190],
])("fits sides of %j and %d clients into %d × %d without scaling", (sizes, clients, width, height) => {
  const more = { width, height, labelHeight: 17, prefersRow: true };
  expect(layout(sizes, clients, more)).toMatchObject({ width, height, isRow: true });
});

test("draws 40 clients as one stack", () => {
  expect(layout([3], 40).stacks).toEqual([range(3, 40)]);
});

test("puts a client below its replica in a row", () => {
  const { places } = layout([2, 3], 2, { width: 420, height: 240, prefersRow: true });
  expect([places[5]!.x, places[6]!.x]).toEqual([places[0]!.x, places[3]!.x]);
});

test("puts bridge nodes below the wall", () => {
  const { places, walls } = layout([2, 2], 0, { bridges: [4] });
  expect(places[4]!.y - places[4]!.r).toBeGreaterThanOrEqual(walls[0]!.y1);
});

test("moves a client to a replica that it can reach", () => {
  const sides = [[0], [1, 2]];
  expect(
    homeOf(3, 0, sides, [
      [
        [0, 3],
        [1, 2],
      ],
    ]),
  ).toBe(0);
  expect(sides[1]).toContain(homeOf(3, 0, sides, [[[0], [1, 2, 3]]]));
});

test("stops a message just before a wall", () => {
  const [a, b] = [100, 300].map((x) => ({ x, y: 50, r: 20, labelWidth: 0 })) as [Place, Place];
  const walls = [{ x: 200, y0: 0, y1: 100 }];
  expect(pointBetween(a, b, fractionAtWall(a, b, walls)!).x).toBeCloseTo(185);
  expect(pointBetween(b, a, fractionAtWall(b, a, walls)!).x).toBeCloseTo(215);
  expect(fractionAtWall(a, b, [{ x: 400, y0: 0, y1: 100 }])).toBeUndefined();
});

test("restores a custom position", () => {
  const scene = layout([3], 0);
  const moved = withPositions(scene, (node) =>
    node === 1 ? toRelativePosition({ x: 300, y: 120 }, scene) : undefined,
  );
  expect(moved.places[1]).toMatchObject({ x: expect.closeTo(300), y: expect.closeTo(120) });
  expect(moved.places[0]).toBe(scene.places[0]);
});

test("finds that custom positions for a desktop are crowded on a phone", () => {
  const chainAt = (width: number) =>
    withPositions(layout([4], 0, { width }), (node) => [0.27 + 0.15 * node, 0.68]);
  expect([isCrowded(chainAt(980)), isCrowded(chainAt(390))]).toEqual([false, true]);
});

test("marks only the faults that no wall shows, and those of a stack once", () => {
  const scene = layout([1, 2], 0);
  const slow = { from: 0, to: 1, kind: "slow-link" } as const;
  expect(visibleFaults(scene, [{ from: 0, to: 1, kind: "partition" }, slow])).toEqual([slow]);
  const cuts = range(3, 40).map((from) => ({ from, to: 0, kind: "cut" }) as const);
  expect(visibleFaults(layout([3], 40), cuts)).toHaveLength(1);
});

test.each([true, false])(
  "a narrow view keeps each replica on its side of the wall (row: %s)",
  (prefersRow) => {
    for (const width of [120, 190, 260])
      for (const majority of [2, 4, 8]) {
        const { places, walls } = layout([1, majority], 2, { width, prefersRow });
        expect(range(0, majority + 1).filter((node) => places[node]!.x < walls[0]!.x)).toEqual([0]);
      }
  },
);
