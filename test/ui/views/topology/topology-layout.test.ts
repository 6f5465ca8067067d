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
  maxNameLength: 2,
});

const sizes = [
  [664, 228],
  [824, 300],
  [1280, 480],
] as const;

test("keeps nodes within the view and apart from each other", () => {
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

test("separates the sides of a partition with a divider", () => {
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

test("puts bridges below the divider without overlap", () => {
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

test("reserves a strip for captions below a partitioned layout", () => {
  const [width, height] = sizes[0];
  const { points, radius, walls } = layoutTopology(
 stage(6, [[0, 1], [2, 3], [4, 5]], sizes[0])); // prettier-ignore
  for (const { y } of points.slice(0, 6)) expect(y + radius).toBeLessThan(height - 30);
  for (const { y1, x } of walls) {
    expect(y1).toBeLessThan(height - 30);
    expect(x).toBeLessThan(width);
  }
});

test("keeps the labels of the outermost columns clear of the dividers on a phone", () => {
  const { points, walls } = layoutTopology(stage(5, [[0, 1], [2, 3], [4]], [390, 250], true)); // prettier-ignore
  const halfLabel = 30;
  expect(points[4]!.x - halfLabel).toBeGreaterThan(walls[1]!.x + walls[1]!.halfWidth);
  expect(points[0]!.x + halfLabel).toBeLessThan(walls[0]!.x - walls[0]!.halfWidth);
});

test("uses long labels on the side without links if there is enough space", () => {
  const { labelSides, isShort } = layoutTopology(stage(5, [], [824, 300]));
  expect(isShort).toBe(false);
  expect(labelSides.slice(1)).toEqual(["right", "right", "left", "left"]);
  expect(layoutTopology(stage(5, [], [390, 260], true)).isShort).toBe(true);
});

test("stops a message in front of the divider that blocks it", () => {
  const walls = [{ x: 100, halfWidth: 8, y1: 300 }];
  expect(fractionAtWall({ x: 0, y: 0 }, { x: 200, y: 0 }, walls, 2)).toBeCloseTo(0.45);
  expect(fractionAtWall({ x: 200, y: 0 }, { x: 0, y: 0 }, walls, 2)).toBeCloseTo(0.45);
  expect(fractionAtWall({ x: 0, y: 0 }, { x: 60, y: 0 }, walls, 2)).toBeUndefined();
});

test("moves messages from the edge of one node to the edge of the other", () => {
  expect(pointAlongLink({ x: 0, y: 0 }, { x: 100, y: 0 }, 0, 10, 20)).toEqual({ x: 10, y: 0 });
  expect(pointAlongLink({ x: 0, y: 0 }, { x: 100, y: 0 }, 1, 10, 20)).toEqual({ x: 80, y: 0 });
});

test("spaces up to 100 nodes without overlap", () => {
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

test("moves long names into the labels and gives them the available space", () => {
  const two = layoutTopology(stage(5, [[0, 1, 2, 3, 4]], [1280, 480]));
  expect(two.nameSize).toBeGreaterThan(12);
  const long = { ...stage(5, [[0, 1, 2, 3, 4]], [1280, 480]), maxNameLength: 18 };
  const { nameSize, labelLetters, points, labelSides, radius } = layoutTopology(long);
  expect(nameSize).toBeUndefined();
  expect(labelLetters).toBeGreaterThanOrEqual(18);
  // The labels above and below the ring stay within the view.
  for (const [node, { y }] of points.slice(0, 5).entries()) {
    if (labelSides[node] === "above") expect(y - radius).toBeGreaterThan(13 * 2.85);
    if (labelSides[node] === "below") expect(480 - y - radius).toBeGreaterThan(13 * 2.85);
  }
  expect(layoutTopology({ ...long, maxNameLength: 40 }).labelLetters).toBeLessThan(40);
});

test("stacks many clients vertically without overlap", () => {
  const clients = Array.from({ length: 40 }, (_, index) => 5 + index);
  const { points, clientSide } = layoutTopology({ ...stage(5, [[0, 1, 2, 3, 4]], [664, 228]), clients });
  const left = clients.filter((client) => points[client]!.x < 332).map((client) => points[client]!.y);
  expect(left).toHaveLength(20);
  for (const [index, y] of left.entries()) {
    expect(y - clientSide / 2).toBeGreaterThanOrEqual(0);
    if (index > 0) expect(y - left[index - 1]!).toBeGreaterThan(clientSide);
  }
});
