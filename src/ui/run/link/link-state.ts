import type { SavedRun } from "../../../session/index.ts";
import type { Mark } from "../state/marks-store.ts";
import type { DiagramFilter } from "../state/filter-store.ts";
import type { Selection } from "../state/selection-store.ts";
import type { ViewState } from "../state/view-store.ts";

/** Content of a link, a run file and the browser's storage: a tree of branches, and the reader's place in it. */
export interface LinkState {
  readonly run: SavedRun;
  readonly place: Place;
  /** The text of a lesson that came with a document from outside of the gallery. */
  readonly lesson?: string;
}

/** The reader's place in the shown branch, and the arrangement of the page. */
export interface Place {
  /** −1: before the first event; left out: the last one at `timeUs`. */
  readonly event?: number;
  readonly timeUs: number;
  /** Furthest time played, if the reader went back since: it stays shown. */
  readonly seenUs?: number;
  readonly selection: Selection;
  readonly view: KeptView;
  /** The diagram's filters and search; none when left out. */
  readonly filter?: DiagramFilter;
  /** Moments that the reader named. */
  readonly marks?: readonly Mark[];
  /** The branch beside the shown one, counted as `run.shown` is. */
  readonly compared?: number;
  /** Of all nodes after `event`, 16 hexadecimal digits: whoever opens the place computes it again and compares. */
  readonly stateHash?: string;
}

/** The part of the page's arrangement that belongs to what is shown, not to the reader's taste. */
export type KeptView = Pick<
  ViewState,
  | "tab"
  | "isLessonOpen"
  | "isFollowing"
  | "fromUs"
  | "spanUs"
  | "models"
  | "isBuilding"
  | "path"
  | "hide"
  | "group"
>;

export const usualView: KeptView = {
  tab: "",
  isLessonOpen: true,
  isFollowing: true,
  fromUs: 0,
  spanUs: 0,
  models: undefined,
  isBuilding: undefined,
  path: undefined,
  hide: undefined,
  group: undefined,
};
