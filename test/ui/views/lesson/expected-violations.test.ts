import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { expectedViolations } from "../../../../src/ui/run/state/lesson-summary.ts";

test("finds the expected violations in flow and block lists", () => {
  const text = "title: a\nchecks: [linearizable: invalid, raft/*, causal: valid]\nmetrics: [b: invalid]\n";
  expect(expectedViolations(text)).toEqual(["linearizable"]);
  expect(expectedViolations("checks:\n  - raft/*\n  - raft/log-matching: invalid\n")).toEqual([
    "raft/log-matching",
  ]);
  expect(expectedViolations("title: a\n")).toEqual([]);
});

test("finds an expected violation in every known-bad scenario", () => {
  const folder = "scenarios/known-bad";
  for (const file of readdirSync(folder))
    expect(expectedViolations(readFileSync(`${folder}/${file}`, "utf8")), file).not.toEqual([]);
});
