import { describe, expect, it } from "vitest";
import { MAX_SEED_LENGTH, validateSeed } from "../../src/base/index.ts";

describe("a seed", () => {
  it.each(["1", "-0.5", "spam & eggs", "été 🌱", "a\u00a0b", "x".repeat(MAX_SEED_LENGTH)])(
    "may be %j",
    (text) => {
      expect(validateSeed(text)).toBeUndefined();
    },
  );

  it.each([
    ["", "must not be empty"],
    ["x".repeat(MAX_SEED_LENGTH + 1), "at most 200 characters"],
    ["a\nb", "a single line"],
    ["a\rb", "a single line"],
    ["tab\t", "a single line"],
    ["\u2028", "a single line"],
    ["\u0085", "a single line"],
    ["\u001b[31m", "a single line"],
  ])("must not be %j", (text, says) => {
    expect(validateSeed(text)).toContain(says);
  });
});
