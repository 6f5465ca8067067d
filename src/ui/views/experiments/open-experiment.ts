import { notify } from "../../shared/notice/notice-store.ts";

/** Loads and opens an experiment page. Notifies the user if loading fails. */
export function openExperiment(open: () => Promise<void>): void {
  open().catch(() =>
    notify({
      subject: "link",
      text: "This page could not be loaded. Try again when the network is back.",
    }),
  );
}

/**
 * Opens a sweep of the current run.
 *
 * @param name - Parameter or path to vary. Default: the first parameter.
 */
export function openSweep(name?: string): void {
  openExperiment(async () => (await import("./open-sweep.ts")).openSweep(name));
}

/** Opens the fuzzer, which searches for faults that violate the current run's checks. */
export function openFuzzer(): void {
  openExperiment(async () => (await import("./open-fuzz.ts")).openFuzzPage());
}

/** Opens the Experiments tab for the current run. */
export function openExperiments(): void {
  openSweep();
}
