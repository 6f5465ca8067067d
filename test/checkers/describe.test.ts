import { expect, it } from "vitest";
import { formatOperationCount } from "../../src/checkers/describe.ts";

it("separates thousands in a count of operations", () => {
  expect([1, 2003].map(formatOperationCount)).toEqual(["1 operation", "2,003 operations"]);
});
