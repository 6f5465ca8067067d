import { create } from "zustand";

/** Filter of the diagram: plain data with names instead of ids, so that a link can carry it to the same scenario. */
export interface DiagramFilter {
  /** Names of messages that are not drawn. */
  readonly hiddenTags: readonly string[];
  /** Names of nodes without a lane. */
  readonly hiddenNodes: readonly string[];
  /** Names of nodes whose lane is thin and has no words. */
  readonly thinNodes: readonly string[];
  /** The search text. */
  readonly search: string;
  /** The time written at each event. `own`: the node's own stamp, where its program makes any. */
  readonly timestamps: "own" | "none" | "lamport" | "vector";
}

export const noFilter: DiagramFilter = {
  hiddenTags: [],
  hiddenNodes: [],
  thinNodes: [],
  search: "",
  timestamps: "own",
};

export const useFilter = create<DiagramFilter>(() => noFilter);

export const filterNow = (): DiagramFilter => useFilter.getState();

export function setFilter(change: Partial<DiagramFilter>): void {
  useFilter.setState(change);
}

/** Whether the bar with all this is shown over the diagram. */
export const useFilterBar = create<{ readonly isOpen: boolean }>(() => ({ isOpen: false }));

export function toggleFilterBar(): void {
  useFilterBar.setState(({ isOpen }) => ({ isOpen: !isOpen }));
}

/** The list with a name added, or without it if it was there. */
export function toggled(names: readonly string[], name: string): readonly string[] {
  return names.includes(name) ? names.filter((one) => one !== name) : [...names, name];
}
