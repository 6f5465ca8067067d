import { expect, it } from "vitest";
import { parseRange, rangeValue } from "../../../src/experiments/index.ts";

it.each([
  ["100/s..900/s", { low: 100, high: 900, unit: "/s" }],
  ["100..900/s", { low: 100, high: 900, unit: "/s" }],
  ["50ms..2s", { low: 50, high: 2000, unit: "ms" }],
  ["2s .. 5000ms", { low: 2000, high: 5000, unit: "ms" }],
  ["0..0.3", { low: 0, high: 0.3, unit: "" }],
])("parses %s", (text, value) => {
  expect(parseRange(text)).toEqual({ ok: true, value });
});

it.each([
  ["5..", "is not a range"],
  ["1..2..3", "is not a range"],
  ["9..3", "must go from a lower to a higher value"],
  ["1/s..3ms", "different units"],
])("rejects %s", (text, problem) => {
  expect(parseRange(text)).toEqual({ ok: false, error: expect.stringContaining(problem) as string });
});

it("formats values in scenario syntax, without an exponent", () => {
  expect(rangeValue({ unit: "/s" }, 0.1 + 0.2)).toBe("0.3/s");
  expect(rangeValue({ unit: "" }, 0.0000002)).toBe("0.0000002");
});
