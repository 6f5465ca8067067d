import { expect, test } from "vitest";
import { bridgesOf, partitionSides } from "../../../../src/ui/views/topology/partition-sides.ts";

const partitioned = [[0, 1], [2, 3]]; // prettier-ignore

test("without a partition all stand together", () => {
  expect(partitionSides([0, 1, 2, 3], [])).toEqual({ sides: [[0, 1, 2, 3]], bridges: [] });
});

test("a side is who reaches each other and nobody else", () => {
  expect(partitionSides([0, 1, 2, 3], [partitioned])).toEqual({ sides: partitioned, bridges: [] });
  const crossed = [[0, 2], [1, 3]]; // prettier-ignore
  expect(partitionSides([0, 1, 2, 3], [partitioned, crossed]).sides).toEqual([[0], [1], [2], [3]]);
});

test("who is in no group reaches all of them, and stands on no side", () => {
  expect(partitionSides([0, 1, 2, 3, 4], [partitioned])).toEqual({ sides: partitioned, bridges: [4] });
  expect(bridgesOf([0, 1], [4], [partitioned])).toEqual([4]);
});

test("a second partition leaves a node with one side of the first: it is a bridge there only", () => {
  const second = [[4], [0]]; // prettier-ignore
  const { sides, bridges } = partitionSides([0, 1, 2, 3, 4], [partitioned, second]);
  expect(sides).toEqual([[0], [2, 3]]);
  expect(bridges).toEqual([1, 4]);
  expect(bridgesOf([0], bridges, [partitioned, second])).toEqual([1]);
  expect(bridgesOf([2, 3], bridges, [partitioned, second])).toEqual([4]);
});

test("no wall stands where all are bridges", () => {
  const around = [[[0], [1]], [[2], [3]]]; // prettier-ignore
  expect(partitionSides([0, 1, 2, 3], around)).toEqual({ sides: [[0, 1, 2, 3]], bridges: [] });
});
