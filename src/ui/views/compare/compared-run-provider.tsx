import type { ReactNode } from "react";
import { createStore, useStore, type StoreApi } from "zustand";
import { comparedPlayhead, sharedEvents, useDifference } from "../../run/state/difference-store.ts";
import { playheadNow, usePlayhead, type Playhead } from "../../run/state/playhead-store.ts";
import { useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import {
  select,
  selectionNow,
  useSelection,
  type Selection,
  type SelectionState,
} from "../../run/state/selection-store.ts";

/**
 * Stores for run B, which components read through the same hooks as for run A.
 *
 * - B's playhead follows the time of A's playhead, mapped to B's own events.
 * - B's selection follows A's selection if both runs contain the selected item.
 */
const run: StoreApi<RunState> = useCompared;
const playhead = createStore<Playhead>(() => playheadNow());
const selection = createStore<SelectionState>(() => ({ selection: { kind: "none" }, hovered: -1 }));

const followPlayhead = (): void => playhead.setState(comparedPlayhead());

/** Returns whether both runs contain the selected item: a node, a link, or an event before the divergence. */
function isShared(selected: Selection): boolean {
  if (selected.kind === "event") return selected.event < sharedEvents();
  return selected.kind !== "operation";
}

/**
 * Reentrancy guard for syncing the two runs' selections. Selecting an item that exists in only one run clears the other
 * run's selection. Without the guard, that would in turn clear the new selection.
 */
let isSyncing = false;

function follow(change: () => void): void {
  if (isSyncing) return;
  isSyncing = true;
  change();
  isSyncing = false;
}

/** Keeps the stores of run B in sync with those of run A. Returns an unsubscribe function. */
export function syncComparedStores(): () => void {
  const unsubscribers = [
    usePlayhead.subscribe(followPlayhead),
    useCompared.subscribe(followPlayhead),
    useDifference.subscribe(followPlayhead),
    useSelection.subscribe((now) =>
      follow(() =>
        selection.setState({ selection: isShared(now.selection) ? now.selection : { kind: "none" } }),
      ),
    ),
    selection.subscribe((now, before) =>
      follow(() => {
        if (now.selection !== before.selection)
          select(isShared(now.selection) ? now.selection : { kind: "none" });
      }),
    ),
  ];
  followPlayhead();
  const selected = selectionNow();
  selection.setState({ selection: isShared(selected) ? selected : { kind: "none" } });
  return () => {
    for (const stop of unsubscribers) stop();
  };
}

/** Returns whether the user is hovering over run B or has selected an item that only B contains. */
export function useIsComparedRunActive(): boolean {
  return useStore(selection, (state) => state.hovered >= 0 || !isShared(state.selection));
}

/** Provides the stores of run B to its children. */
export function ComparedRunProvider({ children }: { readonly children: ReactNode }): ReactNode {
  return (
    <useRun.Side value={run}>
      <usePlayhead.Side value={playhead}>
        <useSelection.Side value={selection}>{children}</useSelection.Side>
      </usePlayhead.Side>
    </useRun.Side>
  );
}
