import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow, type Direction } from "../../run/state/playhead-store.ts";
import { isAtGate, isPlayingTo, pause, play, step, stepKeyEvent } from "../../run/state/player.ts";
import { setView } from "../../run/state/view-store.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { formatEventLabel } from "../../run/data/event-labels.ts";
import { runNow } from "../../run/state/run-store.ts";
import { select, selectionNow } from "../../run/state/selection-store.ts";

export const AWAITING_PREDICTION_TEXT = "The run waits for your prediction";

/** Pauses playback in either direction, or starts playing forward if paused. */
export function playOrPause(): void {
  if (playheadNow().isPlaying) pause();
  else playOrFocusQuestion();
}

/**
 * Starts playback. If the run is paused until the user answers the lesson's question, moves keyboard focus to that
 * question instead.
 */
export function playOrFocusQuestion(): void {
  if (!isAtGate()) {
    play();
    return;
  }
  setView({ step: "predict" });
  announce(AWAITING_PREDICTION_TEXT);
  requestAnimationFrame(() => document.querySelector<HTMLElement>(".predict, .home-choices button")?.focus());
}

/** Plays backward, or pauses if already playing backward. */
export function toggleReversePlayback(): void {
  if (isPlayingTo(-1)) pause();
  else play(-1);
}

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
