import { formatDuration } from "../../base/index.ts";
import { shrinkScenario } from "../shrink/shrink-scenario.ts";
import type { FuzzFinding } from "./campaign.ts";
import { expectViolation, PROGRESS } from "./properties.ts";
import { trialViolations, type TrialRunner } from "./run-trial.ts";
import { waitsLongEnough, stuckFinding } from "./stuck.ts";
import type { RawScenario } from "./fuzz-target.ts";

/** A failure to shrink, as plain data. */
export interface ShrinkJob {
  readonly finding: FuzzFinding;
  /** All required checks, used to find the other properties that the shrunk scenario violates. */
  readonly requiredChecks: readonly string[];
  /** Maximum number of runs. */
  readonly maxRuns: number;
}

/** A shrunk failure. */
export interface Failure extends FuzzFinding {
  /** All violated properties, in scenario order. */
  readonly properties: readonly string[];
  /** Whether shrinking finished. If it hit the run limit, a smaller scenario may also fail. */
  readonly isSmallest: boolean;
}

/** Shrinks a failure. `onSmaller` receives each smaller failure as it is found, for callers that may be interrupted. */
export function reduce(
  { finding, requiredChecks, maxRuns }: ShrinkJob,
  runner: TrialRunner,
  onSmaller?: (find: FuzzFinding) => void,
): Failure {
  const { property } = finding;
  const accepts = property === PROGRESS ? waitsLongEnough : undefined;
  const { value, isDone } = shrinkScenario(finding.data, runner, { tries: maxRuns }, accepts, (data, trial) =>
    onSmaller?.(
      property === PROGRESS ? stuckFinding(data) : { ...finding, ...trialViolations(trial)[0], data },
    ),
  );
  if (property === PROGRESS) return { ...stuckFinding(value), properties: [PROGRESS], isSmallest: isDone };
  // Rerun the shrunk scenario with all required checks. If some of those checks no longer apply, the scenario fails
  // validation. In that case, run it with only the checks that it lists.
  const violations = trialViolations(runner.run({ ...value, checks: requiredChecks }) ?? runner.run(value)!);
  const properties = violations.map((one) => one.property);
  const violation = violations.find((one) => one.property === property);
  // Fuzz runs abort expensive checks, so this run may not confirm a violation that a full run has shown.
  if (violation === undefined) return { ...finding, properties: [property], isSmallest: false };
  const savedScenario = {
    ...expectViolations(value, properties),
    view: { from: formatDuration(violation.atUs) },
  };
  return { ...violation, data: savedScenario, properties, isSmallest: isDone };
}

function expectViolations(data: RawScenario, properties: readonly string[]): RawScenario {
  return {
    ...expectViolation(data, properties[0]!),
    checks: properties.map((name) => ({ [name]: "invalid" })),
  };
}
