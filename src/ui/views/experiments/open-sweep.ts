import { documentNow } from "../../run/worker-pool/document-now.ts";
import { isSealedNow } from "../exercises/sealed.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { goTo } from "../../shared/navigation/address.ts";
import { sweepHash } from "./sweep-address.ts";

/** To a sweep over the run on the page, as it is now. `name`: a parameter or path to vary; the first one unless given. */
export async function openSweep(name?: string): Promise<void> {
  if (isSealedNow())
    return notify({ subject: "link", text: "Find this run's mistake first: a sweep shows its settings." });
  const address = await documentNow();
  if (address !== undefined) goTo(sweepHash({ ...address, vary: name === undefined ? [] : [[name, ""]] }));
}
