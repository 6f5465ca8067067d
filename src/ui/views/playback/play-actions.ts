import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { isAtGate, isPlayingTo, pause, play } from "../../run/state/player.ts";
import { setView } from "../../run/state/view-store.ts";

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
