import { create } from "zustand";
import { MOMENT_KINDS, type MomentKind } from "../data/moments.ts";

/** The arrangement of the page. No run depends on it. */
export interface ViewState {
  readonly isLessonOpen: boolean;
  /** In front of a class: undefined leaves it to the screen's height. */
  readonly isDiagramOpen: boolean | undefined;
  /** The view under the stage, "" for the usual one of the run; on a phone also the panels are such views. */
  readonly tab: string;
  /** The view has the stage's room as well: for a text or a table. */
  readonly isViewTall: boolean;
  /** The stretch of time that the diagram shows, µs. `isFollowing`: it ends at the playhead. */
  readonly spanUs: number;
  readonly fromUs: number;
  readonly isFollowing: boolean;
  /**
   * The map of consistency models stands in the laboratory's place: the model that is chosen on it, "" for the one that
   * tells most. Undefined: it does not.
   */
  readonly models?: string | undefined;
  /** The scenario is built by hand: its components stand where the lesson would. */
  readonly isBuilding?: boolean | undefined;
  /** The path of lessons that the reader is on. */
  readonly path?: string | undefined;
  /** A teacher has prepared the run for a class: what is hidden, as words with spaces between. */
  readonly hide?: string | undefined;
  /** The code of the class that answers are for. */
  readonly group?: string | undefined;
  readonly isHelpOpen: boolean;
  readonly isPaletteOpen: boolean;
  readonly singleKeys: boolean;
  /** The moments that stepping goes to, and that playing stops at when it is to stop. */
  readonly momentKinds: readonly MomentKind[];
  readonly stopsAtMoments: boolean;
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
  isPaletteOpen: false,
  singleKeys: true,
  momentKinds: MOMENT_KINDS,
  stopsAtMoments: false,
}));

export const setView = (change: Partial<ViewState>): void => useView.setState(change);

/** Parts of the page that a teacher can hide from a class. */
export type HiddenPart = "changes" | "details" | "views" | "lesson";

/** Whether a teacher has hidden a part of the page from this class. */
export function isHidden(part: HiddenPart): boolean {
  return hides(useView.getState(), part);
}

/** Like `isHidden`, for a component. */
export function useIsHidden(part: HiddenPart): boolean {
  return useView((state) => hides(state, part));
}

function hides({ hide }: ViewState, part: HiddenPart): boolean {
  return hide?.split(" ").includes(part) === true;
}
