import { notify } from "../../shared/notice/notice-store.ts";

/** From the run on the page to a page of experiments on it, which is loaded for that. */
export function openExperiment(open: () => Promise<void>): void {
  open().catch(() =>
    notify({
      subject: "link",
      text: "This page could not be loaded. Try again when the network is back.",
    }),
  );
}

/** To a sweep over the run on the page. `name`: a parameter or path to vary; the first one unless given. */
export function openSweep(name?: string): void {
  openExperiment(async () => (await import("./open-sweep.ts")).openSweep(name));
}

/** To a search for faults that break what the run on the page demands. */
export function openFailures(): void {
  openExperiment(async () => (await import("./open-failures.ts")).openFailures());
}
