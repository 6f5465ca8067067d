import { evaluate, type Expression } from "../../../src/base/index.ts";
import { expect, it } from "vitest";

it("swaps the bounds of an interval when it negates it", () => {
  const negated = { kind: "negate", of: { kind: "reference" } } as Expression<unknown>;
  expect(evaluate(negated, { read: () => ({ low: 2, high: 5 }) })).toEqual({ low: -5, high: -2 });
  expect(evaluate(negated, { read: () => ({ low: 2, high: Infinity }) })).toEqual({
    low: -Infinity,
    high: -2,
  });
});
