import { expect, test } from "vitest";
import { parseFactorValues } from "../../../../src/experiments/index.ts";
import { toFactorTexts } from "../../../../src/ui/pages/sweep/form/values-form.ts";

const vary = [
  ["loss", "linear(0..0.3, 7)"],
  ["latency", "log(1ms..1s, 4)"],
  ["order", "fifo, lifo"],
] as const;

test("converts sweep values to ranges for sensitivity analysis", () => {
  const texts = toFactorTexts(vary);
  expect(texts.map(([, text]) => text)).toEqual(["0..0.3", "log(1ms..1s)", "fifo, lifo"]);
  expect(texts.every(([name, text]) => parseFactorValues(name, text).ok)).toBe(true);
});
