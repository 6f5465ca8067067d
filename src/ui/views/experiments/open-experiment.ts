import { compareWith } from "../../run/engine/run-controller.ts";
import { useRun } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { isEmbedded } from "../../shared/navigation/is-embedded.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import type { ExperimentKind } from "./experiment-memory.ts";

/** Returns whether to offer a search for the open run. An embedded run and a class link lead to no other pages. */
export function useOffersSearch(kind: "threshold" | "fuzz"): boolean {
  const isRestricted = useView((state) => state.hide !== undefined);
  return useRun(({ info }) => info?.searches?.includes(kind) === true) && !isEmbedded && !isRestricted;
}

export function compareMitigations(): void {
  compareWith(undefined);
  setView({ workspace: "compare" });
}

/**
 * Opens an experiment on the current run, including its edits.
 *
 * @param kind - Default: the experiment that was open last, or a sweep.
 * @param setting - Parameter or path that a sweep varies.
 */
export function openExperiment(kind?: ExperimentKind, setting?: string): void {
  leave(({ leaveRunFor }) => leaveRunFor(kind, setting));
}

/** Opens the study that the current run belongs to. */
export function openStudy(): void {
  leave(({ returnToStudy }) => returnToStudy());
}

function leave(navigate: (module: typeof import("./leave-run.ts")) => Promise<void>): void {
  import("./leave-run.ts")
    .then(navigate)
    .catch(() =>
      notify({ subject: "link", text: "This page could not be loaded. Try again when the network is back." }),
    );
}
