import { currentScenarioRef } from "../../run/worker-pool/document-now.ts";
import { isUnsolvedExercise } from "../exercises/sealed.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { goTo } from "../../shared/navigation/address.ts";
import { fuzzHash } from "./failures-address.ts";

/** Opens the fuzzer for the current run, including its edits. */
export async function openFuzzPage(): Promise<void> {
  if (isUnsolvedExercise())
    return notify({ subject: "link", text: "Find this run's mistake yourself first: the search shows it." });
  const address = await currentScenarioRef();
  if (address !== undefined) goTo(fuzzHash(address));
}
