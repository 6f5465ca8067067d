import { expect, test } from "vitest";
import {
  extendLine,
  isLine,
  isPartition,
  partitionYaml,
  sidesOf,
  formatPartitionSides,
} from "../../../../src/ui/views/inject/partition-sides.ts";

const names = ["n1", "n2", "n3", "c1"];
const points = [
  { x: 100, y: 100 },
  { x: 120, y: 300 },
  { x: 400, y: 200 },
  { x: 20, y: 200 },
];
const isReplica = (node: number): boolean => node < 3;

test("splits nodes by a drawn line of any length", () => {
  const sides = sidesOf({ from: { x: 250, y: 150 }, to: { x: 250, y: 190 } }, [0, 1, 2, 3], points);
  expect(sides).toEqual([[2], [0, 1, 3]]);
  expect(isPartition(sides, isReplica)).toBe(true);
  expect(formatPartitionSides([[0, 1, 3], [2]], names)).toBe("n1 n2 c1 | n3");
  expect(partitionYaml([[0, 1, 3], [2]], names)).toBe("{ partition: [[n1, n2, c1], [n3]] }");
});

test("uses the group name if a whole group is on one side", () => {
  const groups = [
    { name: "store", nodes: [0, 1], calls: undefined },
    { name: "backup", nodes: [2], calls: undefined },
    { name: "people", nodes: [3], calls: "store" },
  ];
  expect(partitionYaml([[0, 1, 3], [2]], names, "", groups)).toBe(
    "{ partition: [[store, people], [backup]] }",
  );
  expect(
    formatPartitionSides(
      [
        [0, 3],
        [1, 2],
      ],
      names,
      groups,
    ),
  ).toBe("people n1 | backup n2");
});

test("does not accept a side with only clients as a partition", () => {
  const sides = sidesOf({ from: { x: 60, y: 0 }, to: { x: 60, y: 400 } }, [0, 1, 2, 3], points);
  expect(isPartition(sides, isReplica)).toBe(false);
});

test("ignores a click and extends a line beyond the edges", () => {
  expect(isLine({ from: { x: 1, y: 1 }, to: { x: 5, y: 5 } })).toBe(false);
  const { from, to } = extendLine({ from: { x: 200, y: 100 }, to: { x: 200, y: 130 } }, 800, 400);
  expect([from.x, to.x]).toEqual([200, 200]);
  expect(from.y).toBeLessThan(0);
  expect(to.y).toBeGreaterThan(400);
});
