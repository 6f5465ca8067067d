import { formatDuration } from "../../base/index.ts";
import { shrinkScenario } from "../shrink/shrink-scenario.ts";
import type { Find } from "./campaign.ts";
import { expectViolation, PROGRESS } from "./properties.ts";
import { brokenBy, type TrialRunner } from "./run-trial.ts";
import { isPatient, stuckFind } from "./stuck.ts";
import type { DocumentData } from "./subject.ts";

/** A failure to shrink, as plain data. */
export interface ReduceJob {
  readonly find: Find;
  /** All required checks, used to find the other properties that the shrunk scenario violates. */
  readonly demanded: readonly string[];
  /** Maximum number of runs. */
  readonly tries: number;
}

/** A shrunk failure. */
export interface Failure extends Find {
  /** All violated properties, in scenario order. */
  readonly properties: readonly string[];
  /** Whether shrinking finished. If it hit the run limit, a smaller scenario may also fail. */
  readonly isSmallest: boolean;
}

/** Shrinks a failure. `onSmaller` receives each smaller one as it is found, for callers that may be interrupted. */
export function reduce(
  { find, demanded, tries }: ReduceJob,
  runner: TrialRunner,
  onSmaller?: (find: Find) => void,
): Failure {
  const { property } = find;
  const accepts = property === PROGRESS ? isPatient : undefined;
  const { value, isDone } = shrinkScenario(find.data, runner, { tries }, accepts, (data, trial) =>
    onSmaller?.(property === PROGRESS ? stuckFind(data) : { ...find, ...brokenBy(trial)[0], data }),
  );
  if (property === PROGRESS) return { ...stuckFind(value), properties: [PROGRESS], isSmallest: isDone };
  // Other checks may no longer apply to the shrunk scenario.
  const broken = brokenBy(runner.run({ ...value, checks: demanded }) ?? runner.run(value)!);
  const properties = broken.map((one) => one.property);
  const shown = broken.find((one) => one.property === property);
  // A trial aborts expensive checks, so it may not confirm a failure that a full run has shown.
  if (shown === undefined) return { ...find, properties: [property], isSmallest: false };
  const shownAt = { ...expectViolations(value, properties), view: { from: formatDuration(shown.atUs) } };
  return { ...shown, data: shownAt, properties, isSmallest: isDone };
}

function expectViolations(data: DocumentData, properties: readonly string[]): DocumentData {
  return {
    ...expectViolation(data, properties[0]!),
    checks: properties.map((name) => ({ [name]: "invalid" })),
  };
}
