import type { Operation } from "../history/index.ts";
import { checkLevels } from "./check-levels.ts";
import type { LevelOptions, LevelsReport } from "./level-result.ts";
import type { AnyModel } from "./model.ts";

const MORE_STEPS = 400_000_000;
const FACTOR = 8;

/**
 * Runs `checkLevels` under a time limit instead of a step limit. After a first pass over all levels, it retries those
 * that ran out of steps with increasing budgets until `shouldStop` returns true.
 */
export function checkLevelsInTime(
  operations: readonly Operation[],
  model: AnyModel,
  names: readonly string[] | "all",
  options: LevelOptions & { readonly shouldStop: () => boolean },
): LevelsReport {
  let report = checkLevels(operations, model, names, options);
  for (let maxSteps = MORE_STEPS; maxSteps < Number.MAX_SAFE_INTEGER; maxSteps *= FACTOR) {
    const open = Object.entries(report.results).flatMap(([name, { budget }]) =>
      budget?.kind === "steps" ? [name] : [],
    );
    if (open.length === 0 || options.shouldStop()) break;
    const again = checkLevels(operations, model, open, { ...options, maxSteps });
    report = join(report, again);
  }
  return report;
}

function join(first: LevelsReport, again: LevelsReport): LevelsReport {
  const results = { ...first.results, ...again.results };
  if (first.anomalies === undefined || again.anomalies === undefined) return { ...first, results };
  const anomalies = [...new Set([...first.anomalies, ...again.anomalies])].sort();
  return { ...first, results, anomalies };
}
