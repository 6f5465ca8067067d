import { saveRun } from "../engine/run-controller.ts";
import { galleryText, scenarioName } from "../../shared/catalog/scenarios.ts";
import { DEFAULT_SAVED_VIEW } from "../link/link-state.ts";
import { linkHash } from "../link/write-link.ts";
import { runNow } from "../state/run-store.ts";
import type { ScenarioRef } from "./run-source.ts";

/** Returns a reference to the open run's current scenario for use in an experiment, or undefined if no run is open. */
export async function currentScenarioRef(): Promise<ScenarioRef | undefined> {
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
