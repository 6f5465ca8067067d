import fc from "fast-check";
import { expect, test } from "vitest";
import { pointAlongLink, fractionAtWall } from "../../../../src/ui/views/topology/link-geometry.ts";
import {
  layoutTopology,
  type TopologyInput,
} from "../../../../src/ui/views/topology/layout/topology-layout.ts";

const stage = (
  replicas: number,
  sides: number[][],
  size: readonly [number, number],
  isPhone = false,
): TopologyInput => ({
  replicas: Array.from({ length: replicas }, (_, id) => id),
  clients: [replicas, replicas + 1, replicas + 2],
  clientsOf: { first: new Set(), others: new Set() },
  sides,
  bridges: [],
  width: size[0],
  height: size[1],
  isPhone,
  textSize: isPhone ? 12 : 13,
  nameLetters: 2,
});

const sizes = [
  [664, 228],
  [824, 300],
  [1280, 480],
] as const;

test("nodes stand on the stage and do not touch", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 9 }),
      fc.integer({ min: 1, max: 3 }),
      fc.constantFrom(...sizes),
      (count, sides, size) => {
        const groups = Array.from({ length: Math.min(sides, count) }, (_, side) =>
          Array.from({ length: count }, (_unused, id) => id).filter(
            (id) => id % Math.min(sides, count) === side,
          ),
        );
        const { points, radius } = layoutTopology(stage(count, groups, size));
        for (let a = 0; a < count; a++) {
          expect(points[a]!.x).toBeGreaterThan(radius);
          expect(points[a]!.x).toBeLessThan(size[0] - radius);
          expect(points[a]!.y).toBeGreaterThanOrEqual(radius);
          expect(points[a]!.y).toBeLessThanOrEqual(size[1] - radius);
          for (let b = a + 1; b < count; b++) {
            expect(Math.hypot(points[a]!.x - points[b]!.x, points[a]!.y - points[b]!.y)).toBeGreaterThan(
              radius * 1.5,
            );
          }
        }
      },
    ),
  );
});

test("sides stand apart, with their wall in between", () => {
  const { points, walls } = layoutTopology(
    stage(
      5,
      [
        [0, 1],
        [2, 3, 4],
      ],
      [824, 300],
    ),
  );
  expect(walls).toHaveLength(1);
  for (const id of [0, 1]) expect(points[id]!.x).toBeLessThan(walls[0]!.x);
  for (const id of [2, 3, 4]) expect(points[id]!.x).toBeGreaterThan(walls[0]!.x);
});

test("a bridge stands under the end of the wall, in nobody's way", () => {
  for (const size of sizes) {
    for (const bridges of [[5], [5, 6], [5, 6, 7, 8]]) {
      const input = stage(5 + bridges.length, [[0, 1], [2, 3, 4]], size); // prettier-ignore
      const { points, radius, walls } = layoutTopology({ ...input, bridges });
      expect(walls).toHaveLength(1);
      for (const id of bridges) expect(points[id]!.y - radius).toBeGreaterThan(walls[0]!.y1);
      for (const id of bridges) expect(points[id]!.y + radius).toBeLessThan(size[1]);
      for (const a of input.replicas) {
        for (const b of input.replicas.slice(a + 1)) {
          expect(Math.hypot(points[a]!.x - points[b]!.x, points[a]!.y - points[b]!.y)).toBeGreaterThan(
            radius * 1.5,
          );
        }
      }
    }
  }
});

test("under a partitioned stage a strip is free for words", () => {
  const [width, height] = sizes[0];
  const { points, radius, walls } = layoutTopology(
 stage(6, [[0, 1], [2, 3], [4, 5]], sizes[0])); // prettier-ignore
  for (const { y } of points.slice(0, 6)) expect(y + radius).toBeLessThan(height - 30);
  for (const { y1, x } of walls) {
    expect(y1).toBeLessThan(height - 30);
    expect(x).toBeLessThan(width);
  }
});

test("on a phone an outermost column keeps its labels off the wall", () => {
  const { points, walls } = layoutTopology(stage(5, [[0, 1], [2, 3], [4]], [390, 250], true)); // prettier-ignore
  const halfLabel = 30;
  expect(points[4]!.x - halfLabel).toBeGreaterThan(walls[1]!.x + walls[1]!.halfWidth);
  expect(points[0]!.x + halfLabel).toBeLessThan(walls[0]!.x - walls[0]!.halfWidth);
});

test("with room, labels are long and stand where no link leaves", () => {
  const { labelSides, isShort } = layoutTopology(stage(5, [], [824, 300]));
  expect(isShort).toBe(false);
  expect(labelSides.slice(1)).toEqual(["right", "right", "left", "left"]);
  expect(layoutTopology(stage(5, [], [390, 260], true)).isShort).toBe(true);
});

test("a message stops in front of the wall that is in its way", () => {
  const walls = [{ x: 100, halfWidth: 8, y1: 300 }];
  expect(fractionAtWall({ x: 0, y: 0 }, { x: 200, y: 0 }, walls, 2)).toBeCloseTo(0.45);
  expect(fractionAtWall({ x: 200, y: 0 }, { x: 0, y: 0 }, walls, 2)).toBeCloseTo(0.45);
  expect(fractionAtWall({ x: 0, y: 0 }, { x: 60, y: 0 }, walls, 2)).toBeUndefined();
});

test("messages travel from edge to edge", () => {
  expect(pointAlongLink({ x: 0, y: 0 }, { x: 100, y: 0 }, 0, 10, 20)).toEqual({ x: 10, y: 0 });
  expect(pointAlongLink({ x: 0, y: 0 }, { x: 100, y: 0 }, 1, 10, 20)).toEqual({ x: 80, y: 0 });
});

test("a crowd stands evenly: its marks do not touch, up to a hundred of them", () => {
  for (const count of [13, 25, 50, 100]) {
    for (const size of sizes) {
      const { points, radius } = layoutTopology({ ...stage(count, [], size), clients: [] });
      const nearest = points.map((a, index) =>
        Math.min(
          ...points.filter((_, other) => other !== index).map((b) => Math.hypot(a.x - b.x, a.y - b.y)),
        ),
      );
      expect(Math.min(...nearest)).toBeGreaterThan(radius * 2);
    }
  }
});

test("long names stand in the labels, with as much room as there is", () => {
  const two = layoutTopology(stage(5, [[0, 1, 2, 3, 4]], [1280, 480]));
  expect(two.nameSize).toBeGreaterThan(12);
  const long = { ...stage(5, [[0, 1, 2, 3, 4]], [1280, 480]), nameLetters: 18 };
  const { nameSize, labelLetters, points, labelSides, radius } = layoutTopology(long);
  expect(nameSize).toBeUndefined();
  expect(labelLetters).toBeGreaterThanOrEqual(18);
  // The labels above and below the ring stay on the stage.
  for (const [node, { y }] of points.slice(0, 5).entries()) {
    if (labelSides[node] === "above") expect(y - radius).toBeGreaterThan(13 * 2.85);
    if (labelSides[node] === "below") expect(480 - y - radius).toBeGreaterThan(13 * 2.85);
  }
  expect(layoutTopology({ ...long, nameLetters: 40 }).labelLetters).toBeLessThan(40);
});

test("many clients stand below each other without touching", () => {
  const clients = Array.from({ length: 40 }, (_, index) => 5 + index);
  const { points, clientSide } = layoutTopology({ ...stage(5, [[0, 1, 2, 3, 4]], [664, 228]), clients });
  const left = clients.filter((client) => points[client]!.x < 332).map((client) => points[client]!.y);
  expect(left).toHaveLength(20);
  for (const [index, y] of left.entries()) {
    expect(y - clientSide / 2).toBeGreaterThanOrEqual(0);
    if (index > 0) expect(y - left[index - 1]!).toBeGreaterThan(clientSide);
  }
});
