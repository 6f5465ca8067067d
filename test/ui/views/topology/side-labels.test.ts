import { expect, test } from "vitest";
import { formatSideCaption, type SideCount } from "../../../../src/ui/views/topology/partition-sides.ts";

const side = (own: number, bridges: string[], total: number, needsMajority = true): SideCount => ({
  own,
  ownUp: own,
  bridges,
  total,
  needsMajority,
});

test("includes the reachable bridges in a side's count", () => {
  expect(formatSideCaption(side(2, [], 5), 999)).toBe("2 of 5, no majority");
  expect(formatSideCaption(side(2, ["n6"], 6), 999)).toBe("3 of 6 with n6, no majority");
  expect(formatSideCaption(side(3, ["n6"], 6), 999)).toBe("4 of 6 with n6, a majority");
  expect(formatSideCaption(side(2, ["n6", "n7", "n8"], 8), 999)).toBe(
    "5 of 8 with 3 bridge nodes, a majority",
  );
});

test("does not count a down node toward a majority", () => {
  expect(formatSideCaption({ ...side(3, [], 5), ownUp: 2 }, 999)).toBe("2 of 5 up, no majority");
  expect(formatSideCaption({ ...side(4, [], 5), ownUp: 3 }, 999)).toBe("3 of 5 up, a majority");
});

test("shortens or omits a caption that does not fit", () => {
  const count = side(2, [], 5);
  expect(formatSideCaption(count, 200)).toBe("2 of 5, no majority");
  expect(formatSideCaption(count, 100)).toBe("2 of 5");
  expect(formatSideCaption(count, 20)).toBe("");
});

test("shows only the count if the protocol does not need a majority", () => {
  expect(formatSideCaption(side(3, [], 5, false), 200)).toBe("3 of 5");
});
