import { createStore } from "zustand";
import { comparedEventAt } from "../../run/state/difference-store.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { useCompared } from "../../run/state/run-store.ts";
import type { Side } from "../../run/state/sides.ts";

/** Returns the runs to export at the playhead's time: the current run and, during a comparison, run B. */
export function sidesToExport(page: Side): readonly Side[] {
  if (useCompared.getState().info === undefined) return [page];
  const now = playheadNow();
  const there = {
    ...now,
    event: comparedEventAt(now.event, now.timeUs),
    seenEvent: comparedEventAt(now.seenEvent, now.seenUs),
  };
  const other: Side = {
    isPage: false,
    run: useCompared,
    playhead: createStore(() => there),
    selection: createStore(() => ({ selection: { kind: "none" } as const, hovered: -1 })),
  };
  return [page, other];
}

/** Returns a label for each run, such as `A main, seed 42`. */
export function sideNames(sides: readonly Side[]): string[] {
  return sides.map(({ run }, index) => {
    const { info } = run.getState();
    const branch = info?.branches.find(({ id }) => id === info.branch)?.name ?? "";
    return `${index === 0 ? "A" : "B"} ${branch}, seed ${info?.seed ?? ""}`;
  });
}
