import { err, ok, type InputError, type Result } from "../../base/index.ts";
import type { Scenario } from "../../scenario/index.ts";
import type { FuzzFinding } from "./campaign.ts";
import { knownFailure } from "./known-failure.ts";
import { reduce, type Failure } from "./reduce.ts";
import { TrialRunner } from "./run-trial.ts";

/** Reproduces a scenario's violation and shrinks it. `onSmaller` receives each intermediate result. */
export function shrinkFailure(
  scenario: Scenario,
  maxRuns: number,
  onSmaller?: (failure: Failure) => void,
): Result<Failure, readonly InputError[]> {
  const onFinding = (finding: FuzzFinding): void =>
    onSmaller?.({ ...finding, properties: [finding.property], isSmallest: false });
  const runner = new TrialRunner();
  const finding = knownFailure(scenario, runner, onFinding);
  if (finding === undefined) {
    const problem = "no check found a violation when this scenario was run, so there is nothing to shrink";
    return err([{ file: scenario.file, line: 0, column: 0, problem }]);
  }
  onFinding(finding);
  return ok(reduce({ finding, requiredChecks: scenario.checks, maxRuns: maxRuns }, runner, onFinding));
}
