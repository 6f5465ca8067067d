import { expect, test } from "vitest";
import { orderChoices } from "../../../../src/ui/views/common/choice-order.ts";

test("shows the last choice of the file in each position about equally often", () => {
  const positions = Array.from({ length: 900 }, (_, number) =>
    orderChoices({ question: `Question ${number}`, choices: ["A", "B", "C"] }).findIndex(
      ({ index }) => index === 2,
    ),
  );
  // Binomial: the mean is 300 and the standard deviation is 14.
  for (const position of [0, 1, 2])
    expect(Math.abs(positions.filter((one) => one === position).length - 300)).toBeLessThan(56);
});

test("does not depend on the order in the file, and keeps Both and Neither last", () => {
  const shown = (...choices: string[]): string[] =>
    orderChoices({ question: "Which?", choices }).map(({ text }) => text);
  expect(shown("Both", "A", "Neither", "B")).toEqual(shown("B", "A", "Both", "Neither"));
  expect(shown("Both", "A", "Neither", "B").slice(2)).toEqual(["Both", "Neither"]);
});
