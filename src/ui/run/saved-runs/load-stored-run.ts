import { err, type Result } from "../../../base/index.ts";
import { galleryText } from "../../shared/catalog/scenarios.ts";
import { readState, type DecodedLink } from "../link/read-link.ts";
import { findStoredRun } from "./stored-runs.ts";

/** Loads a saved run and validates it like a link, since an older version of the app may have written it. */
export async function loadStoredRun(id: string): Promise<Result<DecodedLink, string>> {
  const found = await findStoredRun(id);
  if (!found.ok) return found;
  if (found.value === undefined) return err("The saved run at this URL is no longer on this device");
  const { state, name = "The saved run" } = found.value;
  return readState(state, name, galleryText);
}
