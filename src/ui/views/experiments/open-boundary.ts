import { documentNow } from "../../run/worker-pool/document-now.ts";
import { goTo } from "../../shared/navigation/address.ts";
import { boundaryHash } from "./boundary-address.ts";

/** Opens the recovery threshold search for the current run, including its edits. */
export async function openBoundary(): Promise<void> {
  const address = await documentNow();
  if (address !== undefined) goTo(boundaryHash(address));
}
