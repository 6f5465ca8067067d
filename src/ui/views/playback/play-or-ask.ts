import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { isAtGate, isPlayingTo, pause, play } from "../../run/state/player.ts";
import { setView } from "../../run/state/view-store.ts";

export const WAITS = "The run waits for your prediction";

/** Plays or pauses, whichever way it plays. */
export function playOrPause(): void {
  if (playheadNow().isPlaying) pause();
  else playOn();
}

/** Plays; where a question stops the run, leads the reader to it instead. */
export function playOn(): void {
  if (!isAtGate()) {
    play();
    return;
  }
  setView({ isLessonOpen: true, tab: "lesson" });
  announce(WAITS);
  requestAnimationFrame(() => document.querySelector<HTMLElement>(".predict, .opening")?.focus());
}

/** Plays back in time, or pauses when it does already. */
export function playBack(): void {
  if (isPlayingTo(-1)) pause();
  else play(-1);
}
