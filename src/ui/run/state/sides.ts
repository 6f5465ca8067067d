import { useContext, useMemo } from "react";
import type { StoreApi } from "zustand";
import { usePlayhead, type Playhead } from "./playhead-store.ts";
import { useRun, type RunState } from "./run-store.ts";
import { useSelection, type Selection, type SelectionState } from "./selection-store.ts";

/** The stores of one run, for code that reads or subscribes to them outside of rendering. */
export interface Side {
  readonly run: StoreApi<RunState>;
  readonly playhead: StoreApi<Playhead>;
  readonly selection: StoreApi<SelectionState>;
  /** Whether this is the main, editable run. False for the compared run. */
  readonly isMain: boolean;
}

/** Returns the stores that the calling component's hooks read. */
export function useSide(): Side {
  const run = useContext(useRun.Side);
  const playhead = useContext(usePlayhead.Side);
  const selection = useContext(useSelection.Side);
  return useMemo(
    () => ({ run, playhead, selection, isMain: run.setState === useRun.setState }),
    [run, playhead, selection],
  );
}

/** Sets the selection on one side of a comparison. If the item exists in both runs, it becomes selected in both. */
export function selectOn({ selection: store }: Side, selection: Selection): void {
  store.setState({ selection });
}

/** Sets the hovered event in this side's diagram. Pass −1 to clear it. */
export function hoverOn({ selection: store }: Side, event: number): void {
  if (store.getState().hovered !== event) store.setState({ hovered: event });
}
