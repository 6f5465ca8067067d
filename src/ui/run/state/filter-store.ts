import { create } from "zustand";

/** Diagram filter. It is plain data with names instead of IDs, so that it can be stored in a link. */
export interface DiagramFilter {
  /** Names of messages that are not drawn. */
  readonly hiddenTags: readonly string[];
  /** Names of nodes whose lanes are hidden. */
  readonly hiddenNodes: readonly string[];
  /** Names of nodes whose lanes in the space-time diagram are collapsed and unlabeled. */
  readonly thinNodes: readonly string[];
  /** The search text. */
  readonly search: string;
  /** The timestamp shown at each event. `own` is the timestamp assigned by the node's program, if any. */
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

/** Whether the filter bar is shown above the diagram. */
export const useFilterBar = create<{ readonly isOpen: boolean }>(() => ({ isOpen: false }));

/** Returns the list with `name` removed if it is present, and added otherwise. */
export function toggleName(names: readonly string[], name: string): readonly string[] {
  return names.includes(name) ? names.filter((one) => one !== name) : [...names, name];
}
