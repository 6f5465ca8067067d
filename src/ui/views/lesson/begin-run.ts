import type { InitialView } from "../../shared/catalog/scenarios.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { play, resetPlayhead, setPace, setSpeed, settle } from "../../run/state/player.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { askedAtUs, timeUsOf, useLesson } from "../../run/state/lesson-store.ts";

type View = InitialView | undefined;

/** How long before its question the home page's run starts. */
const HOME_LEAD_US = 400_000;

/** The playback speed requested by the scenario, until the user or another scenario overrides it. */
let requestedSpeed: number | undefined;

/**
 * Starts playback at the time `view.from` and the speed `view.speed`, or leaves that to the lesson if the URL names one
 * of its steps. If the user prefers reduced motion, playback stays paused.
 */
export function beginRun(view: View): void {
  const { workspace, step = "setup" } = useView.getState();
  const fromUs = timeUsOf(view?.from) ?? 0;
  const toUs = timeUsOf(view?.to) ?? 0;
  if (toUs > fromUs) setView({ spanUs: toUs - fromUs });
  if (workspace === "lesson" && step !== "setup") useLesson.setState({ isStepPending: true });
  else playFrom(fromUs, view?.speed);
}

/** Starts playback shortly before the question, because the home page shows that question from the start. */
export function beginBeforeQuestion(view: View): void {
  const { predict } = useLesson.getState();
  playFrom(predict === undefined ? 0 : askedAtUs(predict) - HOME_LEAD_US, view?.speed);
}

function playFrom(fromUs: number, speed: number | undefined): void {
  setRequestedSpeed(speed);
  if (fromUs > 0) {
    resetPlayhead(fromUs);
    settle();
  }
  if (!prefersReducedMotion()) play();
}

/** Sets a fixed playback speed. Undefined returns to the automatic speed, unless the user has chosen one since. */
export function setRequestedSpeed(speed: number | undefined): void {
  if (speed !== undefined) setSpeed(speed);
  else if (requestedSpeed !== undefined && playheadNow().speed === requestedSpeed) setPace("auto");
  requestedSpeed = speed;
}
