import { expect, test } from "vitest";
import { bridgesOf, partitionSides } from "../../../../src/ui/views/topology/partition-sides.ts";

const partitioned = [[0, 1], [2, 3]]; // prettier-ignore

test("puts all nodes on one side without a partition", () => {
  expect(partitionSides([0, 1, 2, 3], [])).toEqual({ sides: [[0, 1, 2, 3]], bridges: [] });
});

test("forms a side from nodes that reach only each other", () => {
  expect(partitionSides([0, 1, 2, 3], [partitioned])).toEqual({ sides: partitioned, bridges: [] });
  const crossed = [[0, 2], [1, 3]]; // prettier-ignore
  expect(partitionSides([0, 1, 2, 3], [partitioned, crossed]).sides).toEqual([[0], [1], [2], [3]]);
});

test("treats a node that is in no group as a bridge between all sides", () => {
  expect(partitionSides([0, 1, 2, 3, 4], [partitioned])).toEqual({ sides: partitioned, bridges: [4] });
  expect(bridgesOf([0, 1], [4], [partitioned])).toEqual([4]);
});

test("treats a node as a bridge only to the sides that it still reaches after a second partition", () => {
  const second = [[4], [0]]; // prettier-ignore
  const { sides, bridges } = partitionSides([0, 1, 2, 3, 4], [partitioned, second]);
  expect(sides).toEqual([[0], [2, 3]]);
  expect(bridges).toEqual([1, 4]);
  expect(bridgesOf([0], bridges, [partitioned, second])).toEqual([1]);
  expect(bridgesOf([2, 3], bridges, [partitioned, second])).toEqual([4]);
});

test("has a single side if all nodes are bridges", () => {
  const around = [[[0], [1]], [[2], [3]]]; // prettier-ignore
  expect(partitionSides([0, 1, 2, 3], around)).toEqual({ sides: [[0, 1, 2, 3]], bridges: [] });
});
