import { expect, test } from "vitest";
import {
  toRelativePosition,
  withPositions,
} from "../../../../src/ui/views/topology/editing/edit-positions.ts";
import {
  layoutTopology,
  type TopologyInput,
} from "../../../../src/ui/views/topology/layout/topology-layout.ts";

const names = ["n1", "n2", "n3", "c1"];
const input = (sides: number[][] = [[0, 1, 2]]): TopologyInput => ({
  replicas: [0, 1, 2],
  clients: [3],
  clientsOf: { first: new Set(), others: new Set() },
  sides,
  bridges: [],
  width: 800,
  height: 300,
  isPhone: false,
  textSize: 13,
  maxNameLength: 2,
});

test("moves nodes and clients to their configured positions and leaves the others in place", () => {
  const usual = layoutTopology(input());
  const placed = withPositions(usual, input(), names, { n2: [0, 1], c1: [0.5, 0.5] });
  expect(placed.points[1]).toEqual({ x: usual.radius + 10, y: 300 - usual.radius - 10 });
  expect(placed.points[3]).toEqual({ x: 400, y: 150 });
  expect([placed.points[0], placed.points[2]]).toEqual([usual.points[0], usual.points[2]]);
});

test("round-trips a point through its relative position, clamped to the view", () => {
  const usual = layoutTopology(input());
  const share = toRelativePosition({ x: 333, y: 120 }, 0, usual, input());
  const [point] = withPositions(usual, input(), names, { n1: share }).points;
  expect([Math.round(point!.x), Math.round(point!.y)]).toEqual([333, 120]);
  expect(toRelativePosition({ x: -50, y: 900 }, 0, usual, input())).toEqual([0, 1]);
});

test("puts labels on the side away from other nodes", () => {
  const sides = (positions: Readonly<Record<string, readonly [number, number]>>): string =>
    withPositions(layoutTopology(input()), input(), names, positions).labelSides.slice(0, 3).join(" ");
  expect(sides({ n1: [0.8, 0.5], n2: [0.5, 0.5], n3: [0.2, 0.5] })).toBe("right left left");
  expect(sides({ n1: [0.5, 0.5], n2: [0.6, 0.5], n3: [0.5, 1] })).toBe("above right left");
  expect(sides({ n1: [0, 0.5], n2: [1, 0.4], n3: [0.5, 1] })).toBe("right left left");
});

test("ignores configured positions during a partition", () => {
  const partitioned = input([[0], [1, 2]]);
  expect(withPositions(layoutTopology(partitioned), partitioned, names, { n1: [1, 1] })).toEqual(
    layoutTopology(partitioned),
  );
});
