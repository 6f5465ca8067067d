import { runNow } from "../state/run-store.ts";
import type { Selection } from "../state/selection-store.ts";
import type { SavedRun, ScenarioSource } from "../../../session/index.ts";
import type { OpenedEntry } from "../../shared/catalog/scenarios.ts";
import type { RunPosition } from "./link-state.ts";
import type { RunUrlParams } from "../../shared/navigation/route.ts";

/** The run that a URL opens. */
export interface OpenRequest {
  readonly run: { readonly source: ScenarioSource } | { readonly saved: SavedRun };
  /** The initial position in the run. */
  readonly position?: RunPosition;
  /**
   * The URL's parameters, which may specify a playhead position and a selection. They refer to nodes by name, so they
   * can be converted to a `RunPosition` only after the run has opened.
   */
  readonly urlParams?: RunUrlParams;
  readonly entry: OpenedEntry | undefined;
  readonly lesson: string | undefined;
  readonly notice?: string;
  /** The run's ID in browser storage. */
  readonly savedId?: string;
}

/** Where the open run came from: its gallery entry, the lesson text opened with it, and its ID in browser storage. */
type RunOrigin = Pick<OpenRequest, "entry" | "lesson" | "savedId">;

let runOrigin: RunOrigin = { entry: undefined, lesson: undefined };

export const currentRunOrigin = (): RunOrigin => runOrigin;

export function setRunOrigin(opened: RunOrigin): void {
  runOrigin = opened;
}

/** Returns the initial selection that the scenario specifies. */
export function defaultSelection(): Selection {
  const selectedName = runOrigin.entry?.view?.selected;
  const node = runNow().info?.nodes.findIndex(({ name }) => name === selectedName) ?? -1;
  return node < 0 ? { kind: "none" } : { kind: "node", node };
}
