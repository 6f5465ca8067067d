import { currentScenarioRef } from "../../run/worker-pool/document-now.ts";
import { goTo } from "../../shared/navigation/address.ts";
import { thresholdHash } from "./boundary-address.ts";

/** Opens the recovery threshold search for the current run, including its edits. */
export async function openThresholdSearch(): Promise<void> {
  const address = await currentScenarioRef();
  if (address !== undefined) goTo(thresholdHash(address));
}
