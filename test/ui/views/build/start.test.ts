import { expect, it } from "vitest";
import { createRun, parseScenario } from "../../../../src/scenario/index.ts";
import { START } from "../../../../src/ui/views/build/start.ts";

/** The load exceeds the service's capacity from 6 s to 18 s, and then returns to its previous level. */
const tooMuch = `faults: [{ at: 6s, load: people, to: 500/s }, { at: 18s, load: people, to: 200/s }]
metrics: [recovered]
`;

function comesBack(text: string): number | null | undefined {
  const scenario = parseScenario(text + tooMuch, "start.yaml");
  if (!scenario.ok) throw new Error(scenario.error.map(({ problem }) => problem).join("; "));
  const run = createRun(scenario.value);
  while (run.advance() === "running");
  return run.result().metrics["recovered"];
}

it("recovers from a temporary overload only with a retry policy such as aws-sdk", () => {
  expect(comesBack(START)).toBe(0);
  expect(comesBack(START.replace(/policy: .*/, "policy: { preset: aws-sdk }"))).toBe(1);
});
