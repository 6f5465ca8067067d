import { useContext, useMemo } from "react";
import type { StoreApi } from "zustand";
import { usePlayhead, type Playhead } from "./playhead-store.ts";
import { useRun, type RunState } from "./run-store.ts";
import { useSelection, type Selection, type SelectionState } from "./selection-store.ts";

/**
 * The Zustand stores that hold one run's UI state, for code that reads or subscribes to them outside of rendering. A
 * comparison of two runs has one set of stores per run.
 */
export interface Side {
  readonly run: StoreApi<RunState>;
  readonly playhead: StoreApi<Playhead>;
  readonly selection: StoreApi<SelectionState>;
  /** Whether this is the main, editable run. False for the compared run. */
  readonly isMain: boolean;
}

/**
 * Returns the Zustand stores of the run that the calling component displays. This is the main run, unless the component
 * renders the second run of a comparison.
 */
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

/**
 * Sets the hovered event in the diagram of the given run, which is either the main run or the compared run. Pass −1 to
 * clear it.
 */
export function hoverOn({ selection: store }: Side, event: number): void {
  if (store.getState().hovered !== event) store.setState({ hovered: event });
}
