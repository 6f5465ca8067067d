import { currentScenarioRef } from "../../run/worker-pool/current-scenario.ts";
import { isUnsolvedExercise } from "../common/exercise-state.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { sweepHash } from "./experiment-urls.ts";

/**
 * Opens a sweep of the current run, including its edits.
 *
 * @param name - Parameter or path to vary. Default: the first parameter.
 */
export async function openSweep(name?: string): Promise<void> {
  if (isUnsolvedExercise())
    return notify({ subject: "link", text: "Find this run's bug first: a sweep would reveal its settings." });
  const urlParams = await currentScenarioRef();
  if (urlParams !== undefined)
    goTo(sweepHash({ ...urlParams, vary: name === undefined ? [] : [[name, ""]] }));
}
