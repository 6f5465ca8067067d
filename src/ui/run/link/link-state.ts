import type { SavedRun } from "../../../session/index.ts";
import type { Bookmark } from "../state/bookmarks-store.ts";
import type { DiagramFilter } from "../state/filter-store.ts";
import type { Selection } from "../state/selection-store.ts";
import type { ViewState } from "../state/view-store.ts";

/**
 * The state stored in a link, a run file, or browser storage: a run with its tree of branches, and the user's position
 * in the run.
 */
export interface LinkState {
  readonly run: SavedRun;
  readonly position: RunPosition;
  /** The lesson text for a scenario from outside the gallery. */
  readonly lesson?: string;
}

/** The user's position in the displayed branch, and the view state. */
export interface RunPosition {
  /**
   * Index of the last trace event that has been played, or −1 before the first event. Default: the last event at or
   * before `timeUs`.
   */
  readonly event?: number;
  readonly timeUs: number;
  /** The furthest time played, if the user has rewound since. The run stays visible up to this time. */
  readonly seenUs?: number;
  readonly selection: Selection;
  readonly view: SavedViewState;
  /** The diagram's filters and search. Default: none. */
  readonly filter?: DiagramFilter;
  /** The user's bookmarks. */
  readonly marks?: readonly Bookmark[];
  /** The branch that the displayed branch is compared with: 0 for the main branch, or i for `run.branches[i - 1]`. */
  readonly compared?: number;
  /**
   * Hash of all node states after `event`, as 16 hexadecimal digits. It is recomputed and compared when the link is
   * opened.
   */
  readonly stateHash?: string;
}

/**
 * The view state that is saved with a run, as opposed to user preferences. The tabs are optional: `tabsOf` derives the
 * missing ones from the rest of the position.
 */
export type SavedViewState = Pick<
  ViewState,
  "tab" | "isFollowing" | "fromUs" | "spanUs" | "models" | "report" | "step" | "course" | "hide" | "group"
> & { readonly [Key in "workspace" | "inspector" | "editor"]?: ViewState[Key] | undefined };

export const DEFAULT_SAVED_VIEW: SavedViewState = {
  tab: "",
  isFollowing: true,
  fromUs: 0,
  spanUs: 0,
  models: undefined,
  report: undefined,
  step: undefined,
  course: undefined,
  hide: undefined,
  group: undefined,
};

type Tabs = Pick<ViewState, "workspace" | "tab" | "inspector" | "editor">;

/** Up to version 0.6, `tab` also named these panels. */
const FORMER_TABS: ReadonlyMap<string, Partial<Tabs>> = new Map<string, Partial<Tabs>>([
  ["lesson", { workspace: "lesson" }],
  ["scenario", { workspace: "edit", editor: "yaml" }],
  ["build", { workspace: "edit" }],
  ["selection", { inspector: "selection" }],
  ["verdicts", { inspector: "results" }],
  ["parameters", { inspector: "settings" }],
]);

/** Returns the tabs that a position opens. A link for a class or a course opens the lesson unless it names a tab. */
export function tabsOf({
  view,
  selection,
  compared,
}: Pick<RunPosition, "view" | "selection" | "compared">): Tabs {
  const former = FORMER_TABS.get(view.tab);
  const hidesLesson = view.hide?.includes("lesson") === true;
  const isTaught = (view.hide ?? view.course) !== undefined && !hidesLesson;
  const isComparison = compared !== undefined && view.hide === undefined;
  const implied = isTaught && view.models === undefined ? "lesson" : isComparison ? "compare" : "run";
  return {
    workspace:
      hidesLesson && view.workspace === "lesson" ? "run" : (view.workspace ?? former?.workspace ?? implied),
    tab: former === undefined ? view.tab : "",
    inspector: view.inspector ?? former?.inspector ?? (selection.kind === "none" ? "results" : "selection"),
    editor: view.editor ?? former?.editor ?? "diagram",
  };
}
