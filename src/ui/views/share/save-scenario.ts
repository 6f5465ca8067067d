import type { RunInfo } from "../../../session/index.ts";
import { exportRun } from "../../run/engine/run-controller.ts";
import { saveFile } from "../../shared/browser/save-file.ts";

/** Saves the current run's scenario as a file. */
export async function saveScenario({ fileName, text }: RunInfo): Promise<void> {
  const file = await exportRun("scenario");
  // If the engine has stopped and cannot export the scenario, save its source text.
  saveFile(fileName, file?.content ?? new Blob([text], { type: "application/yaml" }));
}
