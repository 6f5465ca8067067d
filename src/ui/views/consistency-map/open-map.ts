import { useEffect } from "react";
import { historyEntryState, onEntry, pushEntry } from "../../shared/navigation/url.ts";
import { pause } from "../../run/state/player.ts";
import { setView, useView } from "../../run/state/view-store.ts";

/**
 * The consistency map and the run page are two views of the same run. Switching between them adds a browser history
 * entry, so Back returns to the previous view at the same playhead position.
 */

/** Opens the map instead of the run page. `chosen` is a model ID, or "" for the default model. */
export function openMap(chosen = ""): void {
  if (useView.getState().models !== undefined) return chooseModel(chosen);
  pause();
  pushEntry({ models: undefined }, { models: chosen, isAbove: true });
  setView({ models: chosen });
}

export function chooseModel(id: string): void {
  setView({ models: id });
}

/** Returns to the run page in its previous state. */
export function closeMap(): void {
  if (useView.getState().models === undefined) return;
  const isAbove = historyEntryState().isAbove === true;
  setView({ models: undefined });
  if (isAbove) history.back();
}

/** Leaves the map to show a witness on the run page. The browser's Back button returns to the map. */
export function leaveMapFor(navigate: () => void): void {
  pushEntry({ models: useView.getState().models }, { models: undefined, isAbove: false });
  setView({ models: undefined });
  navigate();
}

/** Switches between the map and the run page on browser Back and Forward. */
export function useMapHistory(): void {
  useEffect(() => onEntry(({ models }) => setView({ models })), []);
}
