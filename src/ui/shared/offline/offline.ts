import { isEmbedded } from "../navigation/is-embedded.ts";

/**
 * Returns whether the app can be cached for offline use. It cannot when loaded from a file, embedded in a frame, or
 * served by the development server, which has no service worker.
 */
function canCacheOffline(): boolean {
  if (isEmbedded) return false;
  // Reading `navigator.serviceWorker` fails in a frame with an opaque origin.
  const hasOrigin = isSecureContext && globalThis.origin !== "null" && window === window.top;
  return import.meta.env.PROD && hasOrigin && "serviceWorker" in navigator;
}

/** Enables offline caching after a delay, so that it does not compete with the initial load. */
export function enableOfflineWhenIdle(): void {
  if (!canCacheOffline()) return;
  setTimeout(() => {
    // If storage is full or service workers are blocked, the app keeps loading from the network.
    void import("./service-worker.ts")
      .then(({ registerServiceWorker }) => registerServiceWorker())
      .catch(() => undefined);
  }, 2_000);
}
