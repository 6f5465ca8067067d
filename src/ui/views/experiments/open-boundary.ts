import { documentNow } from "../../run/worker-pool/document-now.ts";
import { goTo } from "../../shared/navigation/address.ts";
import { boundaryHash } from "./boundary-address.ts";

/** Asks of the run on the page, as it is now, up to which load it comes back by itself. */
export async function openBoundary(): Promise<void> {
  const address = await documentNow();
  if (address !== undefined) goTo(boundaryHash(address));
}
