import { currentScenarioRef } from "../../run/worker-pool/document-now.ts";
import { isUnsolvedExercise } from "../exercises/sealed.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { goTo } from "../../shared/navigation/address.ts";
import { sweepHash } from "./sweep-address.ts";

/**
 * Opens a sweep of the current run, including its edits.
 *
 * @param name - Parameter or path to vary. Default: the first parameter.
 */
export async function openSweep(name?: string): Promise<void> {
  if (isUnsolvedExercise())
    return notify({ subject: "link", text: "Find this run's mistake first: a sweep shows its settings." });
  const address = await currentScenarioRef();
  if (address !== undefined) goTo(sweepHash({ ...address, vary: name === undefined ? [] : [[name, ""]] }));
}
