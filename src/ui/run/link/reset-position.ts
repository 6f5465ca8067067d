import { defaultSelection } from "./run-origin.ts";
import { DEFAULT_SAVED_VIEW, type LinkState } from "./link-state.ts";

/** Returns the same state with its position and view reset to the start. */
export function resetLinkPosition(state: LinkState): LinkState {
  return {
    ...state,
    position: { event: -1, timeUs: 0, selection: defaultSelection(), view: DEFAULT_SAVED_VIEW },
  };
}
