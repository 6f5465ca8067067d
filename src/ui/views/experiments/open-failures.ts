import { documentNow } from "../../run/worker-pool/document-now.ts";
import { isSealedNow } from "../exercises/sealed.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { goTo } from "../../shared/navigation/address.ts";
import { failuresHash } from "./failures-address.ts";

/** Opens the fuzzer for the current run, including its edits. */
export async function openFailures(): Promise<void> {
  if (isSealedNow())
    return notify({ subject: "link", text: "Find this run's mistake yourself first: the search shows it." });
  const address = await documentNow();
  if (address !== undefined) goTo(failuresHash(address));
}
