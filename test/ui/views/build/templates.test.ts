import { expect, it } from "vitest";
import { createRun, parseScenario } from "../../../../src/scenario/index.ts";
import { TEMPLATES } from "../../../../src/ui/views/build/templates.ts";
import { evaluate } from "../../../scenario/open.ts";
import { isThorough } from "../../../thorough.ts";

const START = TEMPLATES.find(({ name }) => name === "single-service")!.text;

/** The load exceeds the service's capacity from 6 s to 18 s, and then returns to its previous level. */
const tooMuch = `faults: [{ at: 6s, load: people, to: 500/s }, { at: 18s, load: people, to: 200/s }]
metrics: [recovered]
`;

function comesBack(text: string): number | null | undefined {
  const scenario = parseScenario(text + tooMuch, "start.yaml");
  if (!scenario.ok) throw new Error(scenario.error.map(({ problem }) => problem).join("; "));
  const run = createRun(scenario.value);
  while (run.advance() === "running");
  return evaluate(run).metrics["recovered"];
}

it.runIf(isThorough)("recovers from a temporary overload only with a retry policy such as aws-sdk", () => {
  expect(comesBack(START)).toBe(0);
  expect(comesBack(START.replace(/policy: .*/, "policy: { preset: aws-sdk }"))).toBe(1);
});

it.each(TEMPLATES)("the $name template is healthy until the user breaks it", ({ text }) => {
  const scenario = parseScenario(
    `${text.replace(/until: \d+s/, "until: 3s")}metrics: [operations-ok, operations-fail]\n`,
    "template.yaml",
  );
  if (!scenario.ok) throw new Error(scenario.error.map(({ problem }) => problem).join("; "));
  const run = createRun(scenario.value);
  while (run.advance() === "running");
  const { metrics } = evaluate(run);
  expect(metrics["operations-ok"]).toBeGreaterThan(4 * metrics["operations-fail"]!);
});
