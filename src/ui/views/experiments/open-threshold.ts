import { currentScenarioRef } from "../../run/worker-pool/current-scenario.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { thresholdHash } from "./experiment-urls.ts";

/** Opens the recovery threshold search for the current run, including its edits. */
export async function openThresholdSearch(): Promise<void> {
  const urlParams = await currentScenarioRef();
  if (urlParams !== undefined) goTo(thresholdHash(urlParams));
}
