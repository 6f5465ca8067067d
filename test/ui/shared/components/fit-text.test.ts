import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fitNames, wrapWords } from "../../../../src/ui/shared/components/fit-text.ts";

test("wraps text at word boundaries and adds an ellipsis if it is truncated", () => {
  expect(wrapWords("cas k6 3894 to 3701", 14, 2)).toEqual(["cas k6 3894 to", "3701"]);
  expect(wrapWords("cas k6 3894 to 3701", 10, 2)).toEqual(["cas k6", "3894 to…"]);
  expect(wrapWords("cas k6 3894 to 3701", 10, 1)).toEqual(["cas k6…"]);
  expect(wrapWords("ok, 17.4\u00A0ms", 9, 2)).toEqual(["ok,", "17.4\u00A0ms"]);
});

test("never exceeds the line length or line count", async () => {
  await fc.assert(
    fc.property(
      fc.string(),
      fc.integer({ min: 2, max: 30 }),
      fc.integer({ min: 1, max: 3 }),
      (text, letters, most) => {
        const lines = wrapWords(text, letters, most);
        expect(lines.length).toBeLessThanOrEqual(most);
        for (const line of lines) expect(line.length).toBeLessThanOrEqual(letters);
      },
    ),
  );
});

test("counts the names that fit", () => {
  const names = ["partition", "crash n4", "crash n1", "slow n2"];
  expect(fitNames(names, 41)).toBe(4);
  expect(fitNames(names, 40)).toBe(2);
  expect(fitNames(names, 29)).toBe(1);
  expect(fitNames(names, 18)).toBe(0);
  expect(fitNames(Array<string>(100_000).fill("n1"), 24)).toBe(2);
});
