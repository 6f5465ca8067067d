import { err, formatDuration, ok, type InputError, type Result } from "../../base/index.ts";
import { createRun, dataOf, type Scenario } from "../../scenario/index.ts";
import type { FuzzFinding } from "./campaign.ts";
import { expectViolation, PROGRESS, STUCK_CLAIM, TrialRunner, trialViolations } from "./run-trial.ts";
import { shrinkScenario } from "../shrink/scenario-passes.ts";
import { countEndlessFaults, stuckFinding, triesAllNodes, waitsLongEnough } from "./stuck.ts";
import { withoutLesson, type RawScenario } from "./fuzz-target.ts";
import { asScript } from "../shrink/as-script.ts";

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

/** The input for shrinking one failure, as plain data. */
export interface ShrinkJob {
  readonly finding: FuzzFinding;
  /**
   * The checks of the original scenario. After shrinking, they are run again to find any other properties that the
   * shrunk scenario violates.
   */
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
  const isFair = (data: RawScenario): boolean =>
    waitsLongEnough(data) &&
    (triesAllNodes(data) || !triesAllNodes(finding.data)) &&
    countEndlessFaults(data) <= countEndlessFaults(finding.data);
  const accepts = property === PROGRESS ? isFair : undefined;
  const { value, isDone } = shrinkScenario(finding.data, runner, { tries: maxRuns }, accepts, (data, trial) =>
    onSmaller?.(
      property === PROGRESS ? stuckFinding(data) : { ...finding, ...trialViolations(trial)[0], data },
    ),
  );
  if (property === PROGRESS) return { ...stuckFinding(value), properties: [PROGRESS], isSmallest: isDone };
  // While shrinking, only the check for `property` was run. Run the shrunk scenario with all of the original checks, to
  // see whether it violates others too. That fails validation if shrinking removed something that one of those checks
  // needs. In that case, run only the single check again.
  const violations = trialViolations(runner.run({ ...value, checks: requiredChecks }) ?? runner.run(value)!);
  const properties = violations.map((one) => one.property);
  const violation = violations.find((one) => one.property === property);
  // The rerun above can miss the violation, because `TrialRunner` aborts checks that take too long, whereas the
  // violation may have been found without that limit. In that case, return the original, unshrunk failure.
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

/**
 * Prepares a scenario for shrinking. Runs it once, and returns its first violation together with a scenario that
 * reproduces the violation. Returns undefined if there is no violation. A system that never recovers counts as a
 * violation if the scenario has the fuzzer's claim about that (`STUCK_CLAIM`).
 *
 * Where possible, the reproducing scenario has a fixed list of operations instead of a random workload, so that
 * shrinking can remove them one by one. The fixed list changes the run's random numbers, so extra runs may be needed to
 * find a seed that still fails.
 *
 * @param onReproduced - Receives the violation before those extra runs, for callers that may be interrupted.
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
 * Number of seeds to try after a random workload has been replaced by a fixed list of operations. The replacement
 * changes the run's random draws, so the original seed may no longer fail.
 */
const SEEDS = 20;

/**
 * Returns the scenario with a seed for which it still fails, now that a fixed list of operations has replaced its
 * random workload. Returns undefined if none of the seeds fails.
 *
 * Listed operations all go to the first replica by default, which can hide a bug that involves several replicas. So
 * this also tries `target: sticky`, which spreads the clients over the replicas.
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
