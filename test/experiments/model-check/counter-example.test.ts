import { expect, it } from "vitest";
import { refute } from "./refute.ts";

it.each([
  ["a resource manager that aborts by itself after its vote", "options: { bug: abort-alone }", ""],
  [
    "a decision that is told before it is durable",
    "options: { bug: tell-before-sync }, disk: { sync: 1ms }",
    "crashes: 1",
  ],
])("%s breaks the same invariant in an ordinary run", (_, options, bounds) => {
  const text = `cluster: { nodes: 3, program: two-phase, ${options} }\nexplore: { ${bounds} }`;
  expect(refute(text)).toEqual(["two-phase/consistency"]);
});
