import { captureEditedState, shortestHashFor } from "../../run/link/capture-state.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { isUnsolvedExercise } from "../common/exercise-state.ts";
import { experimentHash, recallStudy, remember, type ExperimentKind } from "./experiment-memory.ts";
import { sweepHash } from "./experiment-urls.ts";
import { saveRun } from "../../run/engine/run-controller.ts";
import { galleryText, scenarioName } from "../../shared/catalog/scenarios.ts";
import { DEFAULT_SAVED_VIEW } from "../../run/link/link-state.ts";
import { linkHash } from "../../run/link/write-link.ts";
import { runNow } from "../../run/state/run-store.ts";
import { generatedRunHash, type ScenarioRef } from "../../run/worker-pool/run-source.ts";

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

/** Leaves one run of a study for that study, as the user left it or else as it is written. */
export async function returnToStudy(): Promise<void> {
  const saved = await saveRun();
  if (saved === undefined) return;
  const { engine, file, text, seed } = saved;
  const name = text === (await galleryText(file)) ? scenarioName(file) : undefined;
  const of = name ?? (await generatedRunHash({ engine, file, text, seed }, 0)).slice(2);
  goTo(recallStudy(text) ?? experimentHash({ of }, "study"));
}

/** Returns a reference to the open run's current scenario for use in an experiment, or undefined if no run is open. */
async function currentScenarioRef(): Promise<ScenarioRef | undefined> {
  const { info } = runNow();
  const saved = await saveRun();
  if (info === undefined || saved === undefined) return undefined;
  const { seed, set, isEdited, text, fileName } = info;
  const name = scenarioName(saved.file);
  if (name !== undefined && !isEdited && saved.text === (await galleryText(saved.file)))
    return { of: name, seed, set };
  const run = { ...saved, file: fileName, text, seed, set: [], branches: [], shown: 0 };
  delete run.fingerprint;
  const position = { timeUs: 0, selection: { kind: "none" }, view: DEFAULT_SAVED_VIEW } as const;
  const packed = await linkHash({ run, position }, undefined);
  return { of: packed.slice(2) };
}
