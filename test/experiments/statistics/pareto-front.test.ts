import { describe, expect, it } from "vitest";
import { paretoFront } from "../../../src/experiments/index.ts";

describe("the Pareto front", () => {
  const points = [
    { cell: 0, x: 1, y: 9 },
    { cell: 1, x: 2, y: 4 },
    { cell: 2, x: 3, y: 5 },
    { cell: 3, x: 4, y: 1 },
    { cell: 4, x: 4, y: 2 },
  ];
  it.each([
    [{ x: false, y: false }, [0, 1, 3]],
    [{ x: true, y: false }, [3]],
    [{ x: true, y: true }, [0, 2, 4]],
  ])("contains the nondominated points if higher is better for %j", (isMore, cells) => {
    expect(paretoFront(points, isMore).map(({ cell }) => cell)).toEqual(cells);
  });
});
