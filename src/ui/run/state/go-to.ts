import { pause, seekEvent } from "./player.ts";
import { select, type Selection } from "./selection-store.ts";

/**
 * Goes to an event from anywhere on the page: moves the playhead there and selects the event, or the given selection.
 */
export function goToEvent(event: number, selection: Selection = { kind: "event", event }): void {
  pause();
  seekEvent(event);
  select(selection);
}
