import { createRun, dataOf, type Scenario } from "../../scenario/index.ts";
import { asScript } from "../shrink/as-script.ts";
import type { Find } from "./campaign.ts";
import { expectViolation, STUCK_CLAIM } from "./properties.ts";
import { brokenBy, type TrialRunner } from "./run-trial.ts";
import { stuckFind } from "./stuck.ts";
import { withoutLesson, type DocumentData } from "./subject.ts";

/**
 * Returns the first violation of a check in a scenario's own run (or the lack of progress that a saved failure shows), prepared for shrinking, or undefined if there is none.
 * The preparation takes further runs; `onReproduced` receives the violation before them, for callers that may be interrupted.
 */
export function knownFailure(
  scenario: Scenario,
  runner: TrialRunner,
  onReproduced?: (find: Find) => void,
): Find | undefined {
  const run = createRun(scenario, { record: "full" });
  run.advance();
  const result = run.result();
  const [broken] = brokenBy({ result: { ...result, claims: [] }, cluster: run.cluster });
  if (broken === undefined)
    return result.claims.some(
      ({ description, verdict }) => description === STUCK_CLAIM && verdict === "valid",
    )
      ? stuckFind(dataOf(scenario.text))
      : undefined;
  const data = expectViolation(
    { ...withoutLesson(dataOf(scenario.text)), seed: seedValue(scenario.seed) },
    broken.property,
  );
  onReproduced?.({ ...broken, data });
  const scripted = asScript(data, run.cluster);
  const shown = scripted && withLuck(scripted, runner);
  return { ...broken, data: shown ?? data };
}

/** Seeds to try: operations that are spelt out leave other draws to the run. */
const SEEDS = 20;

/** Operations that are spelt out begin at the first replica, so that clients may need one of their own to show the failure. */
function withLuck(data: DocumentData, runner: TrialRunner): DocumentData | undefined {
  const sticky = { ...data, workload: { ...(data["workload"] as DocumentData), target: "sticky" } };
  const others = [data, sticky].flatMap((one) =>
    Array.from({ length: SEEDS }, (_, index) => ({ ...one, seed: index + 1 })),
  );
  return [data, ...others].find((one) => runner.run(one)?.result.verdict === "valid");
}

function seedValue(seed: string): string | number {
  return String(Number(seed)) === seed ? Number(seed) : seed;
}
