import { notify } from "../notice/notice-store.ts";

/**
 * Registers the generated service worker, which precaches the whole app. A new version is downloaded in the background
 * and activates only when the user confirms or all tabs are closed, never in the middle of a run.
 */
export async function registerServiceWorker(): Promise<void> {
  const { serviceWorker } = navigator;
  const isFirstInstall = serviceWorker.controller === null;
  let isReloadRequested = false;
  const offer = (waiting: ServiceWorker): void =>
    notify({
      subject: "version",
      text: "A new version of Lightcone is available.",
      action: {
        label: "Reload to update",
        run: () => {
          isReloadRequested = true;
          // `ServiceWorker.postMessage` takes no target origin.
          // oxlint-disable-next-line unicorn/require-post-message-target-origin
          waiting.postMessage({ type: "SKIP_WAITING" });
        },
      },
    });
  serviceWorker.addEventListener("controllerchange", () => {
    if (isReloadRequested) location.reload();
    else if (!isFirstInstall) notify(changedElsewhere);
  });
  const registration = await serviceWorker.register(new URL("./sw.js", document.baseURI));
  if (registration.waiting !== null && !isFirstInstall) offer(registration.waiting);
  registration.addEventListener("updatefound", () => {
    const { installing } = registration;
    installing?.addEventListener("statechange", () => {
      if (installing.state === "installed" && registration.active !== null) offer(installing);
    });
  });
}

const changedElsewhere = {
  subject: "version",
  text: "Another tab has loaded a newer Lightcone.",
  action: { label: "Reload to update", run: () => location.reload() },
};
