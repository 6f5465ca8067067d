import { useEffect } from "react";
import { isEmbedded } from "../../shared/navigation/is-embedded.ts";
import { closeRun } from "../../run/engine/run-controller.ts";
import { pause } from "../../run/state/player.ts";
import { openRoute } from "./open-route.ts";
import type { LabRoute } from "../../shared/navigation/route.ts";

/**
 * Opens what is visited and keeps the address where the reader is, unless it is a frame's, which somebody else chose;
 * leaving the run ends the engine.
 */
export function useOpened(route: LabRoute, visit: number): void {
  useEffect(() => {
    let isLeft = false;
    let unfollow = (): void => {};
    void openRoute(route, () => isLeft).then(async (isOpen) => {
      if (!isOpen || isEmbedded) return;
      // Without it the page works as before: the address stays behind.
      const follow = await import("./follow-address.ts").catch(() => undefined);
      if (!isLeft && follow !== undefined) unfollow = follow.followAddress();
      if (route.page === "lab" && route.isFirst) void offerUnsaved();
    });
    return () => {
      isLeft = true;
      unfollow();
      pause();
    };
    // The route is that of the visit.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [visit]);
  useEffect(() => closeRun, []);
}

/** Without an address the reader may have lost a tab: offers its run. */
async function offerUnsaved(): Promise<void> {
  const offer = await import("../../run/saved-runs/offer-unsaved.ts").catch(() => undefined);
  await offer?.offerUnsaved();
}
