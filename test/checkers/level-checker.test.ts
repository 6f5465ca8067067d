import { expect, test } from "vitest";
import { createLevelChecker } from "../../src/checkers/index.ts";

test("checks a history without a clock: a stale read is sequential but not linearizable", () => {
  const checker = createLevelChecker();
  checker.begin("key-value", {});
  checker.add([
    { type: "invoke", process: 0, f: "write", key: "x", value: 1, timeUs: 0 },
    { type: "ok", process: 0, f: "write", key: "x", value: 1, timeUs: 1 },
    { type: "invoke", process: 1, f: "read", key: "x", value: null, timeUs: 2 },
    { type: "ok", process: 1, f: "read", key: "x", value: null, timeUs: 3 },
  ]);
  expect(checker.check(["linearizable", "sequential"]).results).toMatchObject({
    linearizable: { verdict: "invalid" },
    sequential: { verdict: "valid" },
  });
});
