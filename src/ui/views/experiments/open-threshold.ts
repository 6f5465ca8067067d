import { currentScenarioRef } from "../../run/worker-pool/current-scenario.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { thresholdHash } from "./threshold-url.ts";

/** Opens the recovery threshold search for the current run, including its edits. */
export async function openThresholdSearch(): Promise<void> {
  const address = await currentScenarioRef();
  if (address !== undefined) goTo(thresholdHash(address));
}
