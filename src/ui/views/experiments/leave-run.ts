import { captureEditedState, shortestHashFor } from "../../run/link/capture-state.ts";
import { currentScenarioRef } from "../../run/worker-pool/current-scenario.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { isUnsolvedExercise } from "../common/exercise-state.ts";
import { experimentHash, remember, type ExperimentKind } from "./experiment-memory.ts";
import { sweepHash } from "./experiment-urls.ts";

/** Implements `openExperiment`, and records the run so that the experiment's other tabs lead back to it. */
export async function leaveRunFor(kind?: ExperimentKind, setting?: string): Promise<void> {
  if (isUnsolvedExercise())
    return notify({ subject: "link", text: "Find this run's bug first: an experiment would reveal it." });
  const [scenario, state] = await Promise.all([currentScenarioRef(), captureEditedState()]);
  if (scenario === undefined || state === undefined) return;
  const position = { ...state.position, view: { ...state.position.view, models: undefined } };
  remember(scenario, { runHash: await shortestHashFor({ ...state, position }) });
  goTo(
    setting === undefined
      ? experimentHash(scenario, kind)
      : sweepHash({ ...scenario, vary: [[setting, ""]] }),
  );
}
