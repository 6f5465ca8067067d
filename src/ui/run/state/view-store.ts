import { create } from "zustand";
import { KEY_EVENT_KINDS, type KeyEventKind } from "../../../session/index.ts";
import { useSelection } from "./selection-store.ts";

/** The tabs of a scenario's workspace. Experiments are separate pages. */
export const WORKSPACE_TABS = ["lesson", "run", "edit", "compare", "report"] as const;
export type WorkspaceTab = (typeof WORKSPACE_TABS)[number];

export const INSPECTOR_TABS = ["selection", "results", "settings"] as const;
export type InspectorTab = (typeof INSPECTOR_TABS)[number];

export const LESSON_STEPS = ["setup", "predict", "watch", "explain", "try"] as const;
export type LessonStep = (typeof LESSON_STEPS)[number];

/** UI layout state. It does not affect the simulation. */
export interface ViewState {
  readonly workspace: WorkspaceTab;
  /** The view that the Run tab shows, such as `events`, or "" for the run's default. */
  readonly tab: string;
  readonly inspector: InspectorTab;
  /** The editor that the Edit tab shows. */
  readonly editor: "diagram" | "yaml";
  /** Whether a cluster's topology view is hidden, to make space for a long table. */
  readonly isViewTall: boolean;
  /**
   * The time range that the diagram shows, in microseconds. `spanUs` is its length, or 0 for the default length. The
   * range ends at the playhead if `isFollowing` is set, and starts at `fromUs` otherwise.
   */
  readonly spanUs: number;
  readonly fromUs: number;
  readonly isFollowing: boolean;
  /**
   * State of the map of consistency models, which replaces the run view:
   *
   * - undefined: the map is closed.
   * - "": the map is open and selects the most informative model.
   * - a model name: the map is open and selects that model.
   */
  readonly models?: string | undefined;
  /** The format that the Report tab shows, and its options, as in `RunUrlParams`. The default depends on the scenario. */
  readonly report?: string | undefined;
  /** The step that the Lesson tab shows. Default: the first. */
  readonly step?: LessonStep | undefined;
  /** The course that the user is following. */
  readonly course?: string | undefined;
  /**
   * Space-separated names of the UI sections that a teacher has hidden. Defined only in class mode (a link that a
   * teacher prepared for students).
   */
  readonly hide?: string | undefined;
  /** The code that identifies a teacher's class of students. It is attached to the answers that a student submits. */
  readonly group?: string | undefined;
  readonly isHelpOpen: boolean;
  readonly singleKeys: boolean;
  /** The kinds of key events that stepping visits and, if `stopsAtKeyEvents` is set, that pause playback. */
  readonly keyEventKinds: readonly KeyEventKind[];
  readonly stopsAtKeyEvents: boolean;
}

export const useView = create<ViewState>(() => ({
  workspace: "run",
  tab: "",
  inspector: "results",
  editor: "diagram",
  isViewTall: false,
  spanUs: 0,
  fromUs: 0,
  isFollowing: true,
  models: undefined,
  isHelpOpen: false,
  singleKeys: true,
  keyEventKinds: KEY_EVENT_KINDS,
  stopsAtKeyEvents: false,
}));

export const setView = (change: Partial<ViewState>): void => useView.setState(change);

// Selecting something is a request to see its details.
useSelection.subscribe(({ selection }, before) => {
  if (selection !== before.selection && selection.kind !== "none") setView({ inspector: "selection" });
});

/** UI sections that a teacher can hide from a class. */
export type HiddenPart = "changes" | "details" | "views" | "lesson" | "branches";

/** Returns whether a teacher has hidden a UI section from this class. */
export function isHidden(part: HiddenPart): boolean {
  return hides(useView.getState(), part);
}

/** Hook version of `isHidden`. */
export function useIsHidden(part: HiddenPart): boolean {
  return useView((state) => hides(state, part));
}

function hides({ hide }: ViewState, part: HiddenPart): boolean {
  return hide?.split(" ").includes(part) === true;
}
