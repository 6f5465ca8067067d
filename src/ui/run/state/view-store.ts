import { create } from "zustand";
import { KEY_EVENT_KINDS, type KeyEventKind } from "../../../session/index.ts";

/** UI layout state. It does not affect the simulation. */
export interface ViewState {
  readonly isLessonOpen: boolean;
  /** Whether the diagram is shown in projector mode. If undefined, the window height decides. */
  readonly isDiagramOpen: boolean | undefined;
  /**
   * The selected tab below the topology view, or "" for the run's default. On a phone, the side panels are tabs too.
   */
  readonly tab: string;
  /** Whether the selected tab also takes the topology view's space, for a long text or table. */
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
  /**
   * Whether the builder, a visual editor for the scenario, is open. Its panel for adding components such as services
   * and caches takes the place of the lesson.
   */
  readonly isBuilding?: boolean | undefined;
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
  isLessonOpen: true,
  isDiagramOpen: undefined,
  tab: "",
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
