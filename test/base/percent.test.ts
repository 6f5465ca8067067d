import { expect, it } from "vitest";
import { formatAvailability, formatPercent, toPercent } from "../../src/base/index.ts";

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

it.each([
  [4 / 6, "66.7%"],
  [0.0999, "10%"],
  [0.8999, "89.9%"],
  [0.9899, "98.9%"],
  [0.99, "99%"],
  [0.9989, "99.8%"],
  [0.999, "99.9%"],
  [0.999_999, "99.9%"],
  [1, "100%"],
])("formats an availability of %d as %s", (fraction, text) => {
  expect(formatAvailability(fraction)).toBe(text);
});
