import { expect, test } from "vitest";
import { parseFactorValues } from "../../../../src/experiments/index.ts";
import { toFactorTexts } from "../../../../src/ui/pages/sweep/sensitivity/factor-text.ts";

const vary = [
  ["loss", "linear(0..0.3, 7)"],
  ["latency", "log(1ms..1s, 4)"],
  ["order", "fifo, lifo"],
] as const;

test("the values of a sweep are ranges to whoever asks which settings matter", () => {
  const texts = toFactorTexts(vary);
  expect(texts.map(([, text]) => text)).toEqual(["0..0.3", "log(1ms..1s)", "fifo, lifo"]);
  expect(texts.every(([name, text]) => parseFactorValues(name, text).ok)).toBe(true);
});
