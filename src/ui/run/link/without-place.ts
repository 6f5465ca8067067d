import { usualSelection } from "./opened.ts";
import { usualView, type LinkState } from "./link-state.ts";

/** Returns the same state with its position and view reset to the start. */
export function linkWithoutPlace(state: LinkState): LinkState {
  return {
    ...state,
    place: { event: -1, timeUs: 0, selection: usualSelection(), view: usualView },
  };
}
