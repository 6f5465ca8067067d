import { expect, it } from "vitest";
import { evaluate } from "../../../src/scenario/expressions/evaluate.ts";
import type { Expression } from "../../../src/scenario/expressions/expression.ts";

it("swaps the bounds of an interval when it negates it", () => {
  const negated = { kind: "negate", of: { kind: "reference" } } as Expression<unknown>;
  expect(evaluate(negated, { read: () => ({ low: 2, high: 5 }) })).toEqual({ low: -5, high: -2 });
  expect(evaluate(negated, { read: () => ({ low: 2, high: Infinity }) })).toEqual({
    low: -Infinity,
    high: -2,
  });
});
