import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { runNow } from "../../run/state/run-store.ts";
import { galleryText } from "../../shared/catalog/scenarios.ts";
import { goTo } from "../../shared/navigation/url.ts";

/** Opens the handout of the open lesson. For a lesson that the user wrote or changed, the URL contains the lesson. */
export async function openHandout(): Promise<void> {
  const { entry } = currentRunOrigin();
  if (entry !== undefined && runNow().info?.hasOwnQuestion !== true) return goTo(`#/handout/${entry.name}`);
  const [{ captureEditedState, resetLinkPosition }, { linkHash }] = await Promise.all([
    import("../../run/link/capture-state.ts"),
    import("../../run/link/write-link.ts"),
  ]);
  const state = await captureEditedState();
  if (state === undefined) return;
  const hash = await linkHash(resetLinkPosition(state), await galleryText(state.run.file));
  goTo(hash.replace("#/", "#/handout/"));
}
