import { createRun, dataOf, type Scenario } from "../../scenario/index.ts";
import { asScript } from "../shrink/as-script.ts";
import type { FuzzFinding } from "./campaign.ts";
import { expectViolation, STUCK_CLAIM } from "./properties.ts";
import { trialViolations, type TrialRunner } from "./run-trial.ts";
import { stuckFinding } from "./stuck.ts";
import { withoutLesson, type RawScenario } from "./fuzz-target.ts";

/**
 * Runs a scenario as written and returns its first violation, prepared for shrinking, or undefined if there is none. A
 * liveness failure saved by the fuzzer (a scenario with `STUCK_CLAIM`) also counts as a violation.
 *
 * Preparation takes additional runs. `onReproduced` receives the violation before them, for callers that may be
 * interrupted.
 */
export function knownFailure(
  scenario: Scenario,
  runner: TrialRunner,
  onReproduced?: (find: FuzzFinding) => void,
): FuzzFinding | undefined {
  const run = createRun(scenario, { record: "full" });
  run.advance();
  const result = run.result();
  const [violation] = trialViolations({ result: { ...result, claims: [] }, cluster: run.cluster });
  if (violation === undefined)
    return result.claims.some(
      ({ description, verdict }) => description === STUCK_CLAIM && verdict === "valid",
    )
      ? stuckFinding(dataOf(scenario.text))
      : undefined;
  const data = expectViolation(
    { ...withoutLesson(dataOf(scenario.text)), seed: seedValue(scenario.seed) },
    violation.property,
  );
  onReproduced?.({ ...violation, data });
  const scripted = asScript(data, run.cluster);
  const reproducing = scripted && findFailingSeed(scripted, runner);
  return { ...violation, data: reproducing ?? data };
}

/**
 * Number of seeds to try. Scripting the operations changes the run's random draws, so the original seed may no longer
 * fail.
 */
const SEEDS = 20;

/**
 * Finds a seed with which the scenario still fails after its random workload was replaced by a script. Scripted
 * operations go to the first replica by default, so it also tries `target: sticky`.
 */
function findFailingSeed(data: RawScenario, runner: TrialRunner): RawScenario | undefined {
  const sticky = { ...data, workload: { ...(data["workload"] as RawScenario), target: "sticky" } };
  const others = [data, sticky].flatMap((one) =>
    Array.from({ length: SEEDS }, (_, index) => ({ ...one, seed: index + 1 })),
  );
  return [data, ...others].find((one) => runner.run(one)?.result.verdict === "valid");
}

function seedValue(seed: string): string | number {
  return String(Number(seed)) === seed ? Number(seed) : seed;
}
