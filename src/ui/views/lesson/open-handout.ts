import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { runNow } from "../../run/state/run-store.ts";
import { galleryText } from "../../shared/catalog/scenarios.ts";
import { goTo } from "../../shared/navigation/url.ts";

/** Opens the handout of the open lesson. For a lesson that the user wrote or changed, the URL contains the lesson. */
export async function openHandout(): Promise<void> {
  const { entry } = currentRunOrigin();
  if (entry !== undefined && runNow().info?.hasOwnQuestion !== true) return goTo(`#/handout/${entry.name}`);
  const [{ captureEditedState, resetLinkPosition }, { linkHash }, { withLessonRun }] = await Promise.all([
    import("../../run/link/capture-state.ts"),
    import("../../run/link/write-link.ts"),
    import("../share/shown-branch.ts"),
  ]);
  const state = await captureEditedState();
  if (state === undefined) return;
  const printed = withLessonRun(state, runNow().info!) ?? state;
  const hash = await linkHash(resetLinkPosition(printed), await galleryText(state.run.file));
  goTo(hash.replace("#/", "#/handout/"));
}
