import { expect, it } from "vitest";
import { formatPercent, toPercent } from "../../src/base/index.ts";

it("rounds to the given number of decimal places", () => {
  expect([
    formatPercent(2 / 3),
    formatPercent(2 / 3, 1),
    formatPercent(2 / 3, 0),
    formatPercent(0.5),
  ]).toEqual(["66.67%", "66.7%", "67%", "50%"]);
});

it("rounds down without floating-point error", () => {
  for (let count = 0; count <= 1000; count++) expect(toPercent(count / 1000, 1, Math.floor)).toBe(count / 10);
  expect(toPercent(0.29, 0, Math.floor)).toBe(29);
  expect(toPercent(0.999_999_9, 1, Math.floor)).toBe(99.9);
});
