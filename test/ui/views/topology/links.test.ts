import { expect, test } from "vitest";
import { busyPairs } from "../../../../src/ui/views/topology/links.tsx";

test("draws each active link between replicas once, regardless of direction", () => {
  const used = [
    { from: 2, to: 1 },
    { from: 1, to: 2 },
    { from: 0, to: 9 },
    { from: 1, to: 1 },
    { from: 0, to: 2 },
  ];
  expect(busyPairs([0, 1, 2], used)).toEqual([
    [1, 2],
    [0, 2],
  ]);
});
