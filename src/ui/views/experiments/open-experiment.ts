import { notify } from "../../shared/notice/notice-store.ts";
import type { ExperimentKind } from "./experiment-memory.ts";

/**
 * Opens an experiment on the current run, including its edits.
 *
 * @param kind - Default: the experiment that was open last, or a sweep.
 * @param setting - Parameter or path that a sweep varies.
 */
export function openExperiment(kind?: ExperimentKind, setting?: string): void {
  import("./leave-run.ts")
    .then(({ leaveRunFor }) => leaveRunFor(kind, setting))
    .catch(() =>
      notify({ subject: "link", text: "This page could not be loaded. Try again when the network is back." }),
    );
}
