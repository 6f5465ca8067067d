import { expect, it } from "vitest";
import { refute } from "./refute.ts";

it.each([
  ["a resource manager that aborts by itself after its vote", "options: { bug: unilateral-abort }", ""],
  [
    "a decision that is sent before it is durable",
    "options: { bug: send-before-sync }, disk: { fsyncLatency: 1ms }",
    "maxCrashes: 1",
  ],
])("%s violates the same invariant in an ordinary run", (_, options, bounds) => {
  const text = `cluster: { nodes: 3, program: two-phase-commit, ${options} }\nmodelCheck: { ${bounds} }`;
  expect(refute(text)).toEqual(["two-phase-commit/consistency"]);
});
