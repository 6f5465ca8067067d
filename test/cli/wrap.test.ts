import { expect, it } from "vitest";
import { wrap } from "../../src/cli/commands/check/check.ts";

it("wraps long lines at spaces and preserves their indentation", () => {
  const text = `short\n  causal: ${"word ".repeat(12).trim()}`;
  expect(wrap(text, 40)).toBe(
    `short\n  causal: ${"word ".repeat(5).trim()}\n    ${"word ".repeat(7).trim()}`,
  );
});

it("does not break a word that is longer than a line", () => {
  const path = "x".repeat(60);
  expect(wrap(`  see ${path} there`, 40)).toBe(`  see\n    ${path}\n    there`);
  expect(wrap(`  ${path}`, 40)).toBe(`  ${path}`);
});
