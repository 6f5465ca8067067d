import { expect, it } from "vitest";
import { outcomesOf, script } from "../services/harness.ts";

it("accepts a failed compare-and-set from the tail of a chain", () => {
  const client = script(["cas: [x, 1, 2]", "cas: [x, 1, 3]", "cas: [x, 1, 4]"], "policy: { timeout: 500ms }");
  expect(outcomesOf("s: { program: chain, nodes: 4 }", client)).toEqual([
    "fail [1,2]",
    "fail [1,3]",
    "fail [1,4]",
  ]);
});
