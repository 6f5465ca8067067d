import { expect, test, vi } from "vitest";
import { clip, clipEnd } from "../../../../src/ui/views/consistency-map/text-width.ts";

const widthOf = (words: string): number => words.length;

test("leaves text that fits unchanged", () => {
  expect(clip("read k1 = 128", 13, widthOf)).toBe("read k1 = 128");
});

test("omits a whole number instead of truncating it", () => {
  expect(clip("read k1 = 128", 12, widthOf)).toBe("read k1 = …");
  expect(clip("read k1 = 128", 10, widthOf)).toBe("read k1 …");
  expect(clip("read = [10,11,12]", 14, widthOf)).toBe("read = [10, …");
  expect(clip("read", 3, widthOf)).toBe("…");
});

test("clipEnd keeps as many characters as fit, and at least one", () => {
  const clipped = [0, 2, 3, 4, 5].map((maxWidth) => clipEnd("alice", maxWidth, widthOf));
  expect(clipped).toEqual(["a…", "a…", "al…", "ali…", "alice"]);
});

test.each([
  [clip, "0, 1, 2, …"],
  [clipEnd, "0, 1, 2, 3,…"],
])("measures a long text a logarithmic number of times (%#)", (shorten, expected) => {
  const text = Array.from({ length: 10_000 }, (_, index) => index).join(", ");
  const measure = vi.fn<typeof widthOf>(widthOf);
  expect(shorten(text, 12, measure)).toBe(expected);
  expect(measure.mock.calls.length).toBeLessThanOrEqual(1 + Math.ceil(Math.log2(text.length)));
});
