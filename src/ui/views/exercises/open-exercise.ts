import { err, ok, type Result } from "../../../base/index.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";
import type { OpenRequest } from "../../run/link/run-origin.ts";
import { findExercise } from "./exercise.ts";
import { exerciseText } from "./exercise-text.ts";
import { exerciseFile } from "../common/exercise-state.ts";

const TASK =
  "The code of this cluster breaks one rule of its protocol. Inject faults until a check is violated, then say which rule it is.";

/** Resolves a URL such as `#/exercise/raft-3` to the run to open. */
export async function resolveExercise(name: string): Promise<Result<OpenRequest, string>> {
  const exercise = findExercise(name);
  const scenario = await scenarioFile(`known-bad/${exercise?.bug.scenario}`);
  if (exercise === undefined || scenario === undefined) return err(`There is no exercise named "${name}"`);
  const text = exerciseText(scenario.data, exercise.title);
  return ok({
    run: { source: { file: exerciseFile(name), text } },
    // Phones show the task first. Larger screens show it next to the run.
    urlParams: { name, tab: "lesson" },
    entry: undefined,
    lesson: TASK,
  });
}
