import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow, type Direction } from "../../run/state/playhead-store.ts";
import { step, stepKeyEvent } from "../../run/state/player.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { formatEventLabel } from "../../run/data/event-labels.ts";
import { runNow } from "../../run/state/run-store.ts";
import { select, selectionNow } from "../../run/state/selection-store.ts";

/**
 * Steps one event and announces it to screen readers. When stepping through one node's events with an event selected,
 * the selection follows the playhead.
 */
export function stepAndAnnounce(direction: Direction, node?: number): void {
  step(direction, node);
  const { info, data } = runNow();
  const { event } = playheadNow();
  if (node !== undefined && event >= 0 && selectionNow().kind === "event") select({ kind: "event", event });
  if (info === undefined || data === undefined) return;
  announce(
    event < 0 ? "Before the first event" : `${formatPlayheadTime()}: ${formatEventLabel(info, data, event)}`,
  );
}

/** Steps to the next or previous key event and announces it to screen readers. */
export function stepKeyEventAndAnnounce(direction: Direction): void {
  const keyEvent = stepKeyEvent(direction);
  const none = direction > 0 ? "No later key event computed yet" : "No earlier key event";
  announce(keyEvent === undefined ? none : `${formatPlayheadTime()}: ${keyEvent.text}`);
}

function formatPlayheadTime(): string {
  return `${formatSeconds(playheadNow().timeUs, 6)} seconds`;
}
