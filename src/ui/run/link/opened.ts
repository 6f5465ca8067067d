import { runNow } from "../state/run-store.ts";
import type { Selection } from "../state/selection-store.ts";
import type { SavedRun, ScenarioSource } from "../../../session/index.ts";
import type { GalleryHead } from "../../shared/catalog/scenarios.ts";
import type { Place } from "./link-state.ts";
import type { RunAddress } from "../../shared/navigation/route.ts";

/** The run that a URL opens. */
export interface Opening {
  readonly run: { readonly source: ScenarioSource } | { readonly saved: SavedRun };
  /** The initial position in the run. */
  readonly place?: Place;
  /** The URL's parameters, which give the position once the node names are known. */
  readonly address?: RunAddress;
  readonly entry: GalleryHead | undefined;
  readonly lesson: string | undefined;
  readonly notice?: string;
  /** The run's ID in browser storage. */
  readonly keptId?: string;
}

/** The origin of the open run. */
type Opened = Pick<Opening, "entry" | "lesson" | "keptId">;

let opening: Opened = { entry: undefined, lesson: undefined };

export const openingNow = (): Opened => opening;

export function setOpening(opened: Opened): void {
  opening = opened;
}

/** Returns the initial selection that the scenario specifies. */
export function usualSelection(): Selection {
  const wanted = opening.entry?.view?.selected;
  const node = runNow().info?.nodes.findIndex(({ name }) => name === wanted) ?? -1;
  return node < 0 ? { kind: "none" } : { kind: "node", node };
}
