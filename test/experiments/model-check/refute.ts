import { expect } from "vitest";
import { ModelChecker } from "../../../src/experiments/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { openText } from "./open-text.ts";

/** Model checks a scenario, replays the counterexample as an ordinary run, and returns the checks that fail in it. */
export function refute(sections: string): readonly string[] {
  const exploration = new ModelChecker(openText(sections));
  exploration.advance(Infinity);
  const text = exploration.counterexample;
  expect(text, "nothing was violated").toBeDefined();
  const run = createRun(openText(text!), {});
  run.advance({});
  const { checks, skippedFaults } = run.result();
  expect(skippedFaults).toEqual([]);
  return checks.flatMap(({ name, verdict }) => (verdict === "invalid" ? [name] : []));
}
