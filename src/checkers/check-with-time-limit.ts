import type { Operation } from "../history/index.ts";
import { checkLevels } from "./check-levels.ts";
import type { LevelOptions, LevelsReport } from "./level-result.ts";
import type { AnyModel } from "./model.ts";

const FIRST_RETRY_STEPS = 400_000_000;
const STEP_MULTIPLIER = 8;

/**
 * Runs `checkLevels` under a time limit instead of a step limit. After a first pass over all levels, it retries those
 * that ran out of steps with increasing budgets until `shouldStop` returns true.
 */
export function checkLevelsWithTimeLimit(
  operations: readonly Operation[],
  model: AnyModel,
  names: readonly string[] | "all",
  options: LevelOptions & { readonly shouldStop: () => boolean },
): LevelsReport {
  let report = checkLevels(operations, model, names, options);
  for (let maxSteps = FIRST_RETRY_STEPS; maxSteps < Number.MAX_SAFE_INTEGER; maxSteps *= STEP_MULTIPLIER) {
    const undecided = Object.entries(report.results).flatMap(([name, { budget }]) =>
      budget?.kind === "steps" ? [name] : [],
    );
    if (undecided.length === 0 || options.shouldStop()) break;
    const retried = checkLevels(operations, model, undecided, { ...options, maxSteps });
    report = mergeReports(report, retried);
  }
  return report;
}

function mergeReports(first: LevelsReport, retried: LevelsReport): LevelsReport {
  const results = { ...first.results, ...retried.results };
  if (first.anomalies === undefined || retried.anomalies === undefined) return { ...first, results };
  const anomalies = [...new Set([...first.anomalies, ...retried.anomalies])].sort();
  return { ...first, results, anomalies };
}
