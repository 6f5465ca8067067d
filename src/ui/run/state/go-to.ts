import { pause, seekEvent } from "./player.ts";
import { select, type Selection } from "./selection-store.ts";

/** Pauses playback, seeks to an event, and selects that event or the given selection. */
export function goToEvent(event: number, selection: Selection = { kind: "event", event }): void {
  pause();
  seekEvent(event);
  select(selection);
}
