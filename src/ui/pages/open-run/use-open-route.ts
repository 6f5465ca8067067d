import { useEffect } from "react";
import { isEmbedded } from "../../shared/navigation/is-embedded.ts";
import { closeRun } from "../../run/engine/run-controller.ts";
import { pause } from "../../run/state/player.ts";
import { openRoute } from "./open-route.ts";
import type { RunRoute } from "../../shared/navigation/route.ts";

/**
 * Opens the run for a route and keeps the URL in sync, except in an embedded frame, whose URL belongs to the host page.
 * Stops the engine on unmount.
 */
export function useOpenRoute(route: RunRoute, visit: number): void {
  useEffect(() => {
    let isCanceled = false;
    let stopSync = (): void => {};
    void openRoute(route, () => isCanceled).then(async (isOpen) => {
      if (!isOpen || isEmbedded) return;
      // If this module fails to load, the UI still works but the URL is not updated.
      const syncModule = await import("./sync-url.ts").catch(() => undefined);
      if (!isCanceled && syncModule !== undefined) stopSync = syncModule.syncUrl();
      if (route.page === "run" && route.isFirst) void offerUnsaved();
    });
    return () => {
      isCanceled = true;
      stopSync();
      pause();
    };
    // `visit` increments on every navigation, so `route` cannot change without it.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [visit]);
  useEffect(() => closeRun, []);
}

/** Offers to restore an autosaved run. A user who arrives without a run URL may have closed a tab by accident. */
async function offerUnsaved(): Promise<void> {
  const offer = await import("../../run/saved-runs/offer-unsaved.ts").catch(() => undefined);
  await offer?.offerUnsaved();
}
