import { toLinkJson } from "./link-json.ts";
import type { LinkState } from "./link-state.ts";
import { pack } from "./pack.ts";

/** Maximum link length. Email and chat clients truncate longer links, so a file is used instead. */
export const MAX_LINK_LENGTH = 8_000;

/** Packs the whole state into a URL fragment, without a length limit. */
export async function linkHash(state: LinkState, galleryText: string | undefined): Promise<string> {
  return `#/x/${await pack(JSON.stringify(toLinkJson(state, galleryText)))}`;
}
