import { currentScenarioRef } from "../../run/worker-pool/current-scenario.ts";
import { isUnsolvedExercise } from "../common/exercise-state.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { fuzzHash } from "./experiment-urls.ts";

/** Opens the fuzzer for the current run, including its edits. */
export async function openFuzzPage(): Promise<void> {
  if (isUnsolvedExercise())
    return notify({ subject: "link", text: "Find this run's bug first: fuzzing would reveal it." });
  const urlParams = await currentScenarioRef();
  if (urlParams !== undefined) goTo(fuzzHash(urlParams));
}
