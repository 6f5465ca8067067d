import fc from "fast-check";
import { expect, test } from "vitest";
import { groupsOf, isSystem } from "../../../../src/ui/run/data/groups.ts";
import {
  layoutGroups,
  type GroupInput,
  type GroupLayout,
} from "../../../../src/ui/views/topology/layout/group-layout.ts";
import { partitionSides } from "../../../../src/ui/views/topology/partition-sides.ts";
import { groupInfos } from "../../run/data/group-infos.ts";
import { scaledRuns } from "../../../thorough.ts";

type Systems = Parameters<typeof groupInfos>[0];

const DESKTOP = { width: 664, height: 218, isPhone: false, textSize: 13 };
const WIDE = { width: 960, height: 218, isPhone: false, textSize: 13 };
const PHONE = { width: 390, height: 250, isPhone: true, textSize: 12 };

function layoutOf(systems: Systems, size: typeof DESKTOP, partition?: number[][]): GroupLayout & GroupInput {
  const nodes = groupInfos(systems);
  const ids = nodes.map((_, id) => id);
  const partitioned = partitionSides(ids, partition === undefined ? [] : [partition]);
  const input = { groups: groupsOf(nodes), ...partitioned, ...size, maxNameLength: 1 };
  return { ...input, ...layoutGroups(input) };
}

/** Asserts that all marks are within the view and that none overlap. */
function expectApart({ points, groups, radius, clientSide, width, height }: GroupLayout & GroupInput): void {
  const halfOf = groups.flatMap((group) =>
    group.nodes.map(() => (isSystem(group) ? radius : clientSide / 2)),
  );
  points.forEach(({ x, y }, id) => {
    const half = halfOf[id]!;
    expect(Math.min(x, width - x)).toBeGreaterThanOrEqual(half);
    expect(Math.min(y, height - y)).toBeGreaterThanOrEqual(half);
    points.slice(id + 1).forEach((other, after) => {
      const apart = Math.hypot(x - other.x, y - other.y);
      expect(apart).toBeGreaterThan(half + halfOf[id + 1 + after]!);
    });
  });
}

test("lays out up to six systems of nine nodes without overlap, at any size and under any partition", () => {
  const system = fc.tuple(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 0, max: 4 }));
  fc.assert(
    fc.property(
      fc.array(system, { minLength: 2, maxLength: 6 }),
      fc.constantFrom(DESKTOP, WIDE, PHONE),
      fc.option(fc.integer({ min: 1, max: 5 }), { nil: undefined }),
      (counts, size, cut) => {
        const systems = counts.map(([nodes, clients], at) => [`s${at}x`, nodes, `c${at}x`, clients] as const);
        const total = counts.reduce((sum, [nodes]) => sum + nodes, 0);
        const ids = Array.from({ length: total }, (_, id) => id);
        const partition = cut === undefined || cut >= total ? undefined : [ids.slice(0, cut), ids.slice(cut)];
        expectApart(layoutOf(systems, size, partition));
      },
    ),
    { numRuns: scaledRuns(150) },
  );
});

test("keeps each mark within its own part of a partitioned system", () => {
  const systems: Systems = [
    ["a", 1, "p", 1],
    ["b", 3, "q", 1],
    ["c", 1, "r", 0],
    ["d", 1, "s", 4],
    ["e", 2, "t", 4],
  ];
  expectApart(
    layoutOf(systems, PHONE, [
      [0, 1],
      [2, 3, 4, 5, 6, 7],
    ]),
  );
});

const PAIR: Systems = [
  ["store", 3, "people", 2],
  ["backup", 2, "robots", 2],
];

test("labels the nodes of small systems and puts clients next to the system that they call", () => {
  const { points, hasLabels, radius } = layoutOf(PAIR, WIDE);
  expect(hasLabels).toBe(true);
  expect(radius).toBeGreaterThan(20);
  const xsOf = (...ids: number[]): number[] => ids.map((id) => points[id]!.x);
  expect(Math.max(...xsOf(5, 6))).toBeLessThan(Math.min(...xsOf(0, 1, 2)));
  expect(Math.max(...xsOf(0, 1, 2))).toBeLessThan(Math.min(...xsOf(3, 4)));
  expect(Math.max(...xsOf(3, 4))).toBeLessThan(Math.min(...xsOf(7, 8)));
});

test("draws a divider between the sides of a partition, with unaffected systems below it", () => {
  const { points, walls, parts } = layoutOf(PAIR, WIDE, [[0], [1, 2]]);
  expect(walls).toHaveLength(1);
  const [wall] = walls;
  expect(points[0]!.x).toBeLessThan(wall!.x);
  for (const id of [1, 2]) expect(points[id]!.x).toBeGreaterThan(wall!.x);
  for (const id of [3, 4]) expect(points[id]!.y).toBeGreaterThan(wall!.y1);
  expect(parts.filter(({ group }) => group.name === "store").map(({ nodes }) => nodes)).toEqual([
    [0],
    [1, 2],
  ]);
});

test("puts clients that are partitioned from their system on their own side", () => {
  const { points, walls } = layoutOf(PAIR, WIDE, [
    [5, 6],
    [0, 1, 2, 3, 4, 7, 8],
  ]);
  for (const id of [5, 6]) expect(points[id]!.x).toBeGreaterThan(walls[0]!.x);
  for (const id of [0, 1, 2, 3, 4, 7, 8]) expect(points[id]!.x).toBeLessThan(walls[0]!.x);
});
