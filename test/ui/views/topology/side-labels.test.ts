import { expect, test } from "vitest";
import {
  fitCaption,
  formatSideCaption,
  type SideCount,
} from "../../../../src/ui/views/topology/partition-sides.ts";

const side = (own: number, bridges: string[], total: number, needsMajority = true): SideCount => ({
  own,
  ownUp: own,
  bridges,
  total,
  needsMajority,
});

test("includes the reachable bridges in a side's count", () => {
  expect(formatSideCaption(side(2, [], 5))).toEqual({ count: "2 of 5", verdict: "no majority" });
  expect(formatSideCaption(side(2, ["n6"], 6))).toEqual({ count: "3 of 6 with n6", verdict: "no majority" });
  expect(formatSideCaption(side(3, ["n6"], 6))).toEqual({ count: "4 of 6 with n6", verdict: "a majority" });
  expect(formatSideCaption(side(2, ["n6", "n7", "n8"], 8)).count).toBe("5 of 8 with 3 bridge nodes");
});

test("does not count a down node toward a majority", () => {
  expect(formatSideCaption({ ...side(3, [], 5), ownUp: 2 })).toEqual({
    count: "2 of 5 up",
    verdict: "no majority",
  });
  expect(formatSideCaption({ ...side(4, [], 5), ownUp: 3 })).toEqual({
    count: "3 of 5 up",
    verdict: "a majority",
  });
});

test("shortens or omits a caption that does not fit", () => {
  const words = formatSideCaption(side(2, [], 5));
  expect(fitCaption(words, 200)).toBe("2 of 5, no majority");
  expect(fitCaption(words, 100)).toBe("2 of 5");
  expect(fitCaption(words, 20)).toBe("");
});

test("shows only the count if the protocol does not need a majority", () => {
  expect(fitCaption(formatSideCaption(side(3, [], 5, false)), 200)).toBe("3 of 5");
});
