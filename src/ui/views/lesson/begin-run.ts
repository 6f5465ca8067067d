import { parseDuration } from "../../../base/index.ts";
import type { GalleryHead } from "../../shared/catalog/scenarios.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { play, resetPlayhead, setPace, setSpeed, settle } from "../../run/state/player.ts";
import { select, type Selection } from "../../run/state/selection-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { askedAtUs, commitPrediction, isWithheld, useLesson } from "../../run/state/lesson-store.ts";

type View = GalleryHead["view"];

/** Delay before playback starts, so that the user can read the lesson's introductory sentence. */
const OPENING_DELAY_MS = 900;

/** The playback speed requested by the scenario, until the user or another scenario overrides it. */
let requestedSpeed: number | undefined;

/**
 * Starts playback at the time `view.from` and the speed `view.speed`.
 *
 * A lesson with an unanswered question can begin with an introduction. The page then shows only one sentence
 * (`view.opening`) and the topology view, with nothing selected.
 *
 * If the user prefers reduced motion, playback stays paused. The playhead is placed at the time of the question if
 * there is an introduction, and at `view.from` otherwise.
 */
export function beginRun(view: View, hasNavigatedAway: () => boolean): void {
  const fromUs = timeUs(view?.from) ?? 0;
  const toUs = timeUs(view?.to) ?? 0;
  const { predict } = useLesson.getState();
  const intro = openingLine(view);
  const reducedMotion = prefersReducedMotion();
  setRequestedSpeed(view?.speed);
  if (toUs > fromUs) setView({ spanUs: toUs - fromUs });
  if (intro !== undefined) {
    useLesson.setState({ intro });
    select({ kind: "none" });
  }
  const atUs = intro !== undefined && reducedMotion ? askedAtUs(predict!) : fromUs;
  if (atUs > 0) {
    resetPlayhead(atUs);
    settle();
  }
  if (reducedMotion) return;
  if (intro === undefined) return play();
  setTimeout(() => {
    const isUntouched = playheadNow().timeUs === atUs && useLesson.getState().intro === intro;
    if (!hasNavigatedAway() && isUntouched) play();
  }, OPENING_DELAY_MS);
}

/** Shows the lesson's introductory sentence above the topology view while the run is still loading. */
export function showOpeningLine(view: View): void {
  useLesson.setState({ intro: openingLine(view) });
}

/** Returns the line shown above the topology view, or undefined if there is no unanswered question. */
function openingLine(view: View): string | undefined {
  return isWithheld(useLesson.getState()) ? view?.opening : undefined;
}

/**
 * Ends the lesson's opening (its introductory line and question) with an answer or a skip. Reveals the lesson and the
 * panels, and resumes playback at the default speed.
 */
export function endOpening(answer: number | "skipped", selection: Selection): void {
  commitPrediction(answer, "");
  // This dynamic import needs no download. `save-answer.ts` is in the lesson panel's bundle, which the `Opening`
  // component has already preloaded.
  void import("../common/save-answer.ts").then(
    ({ saveLessonAnswer }) => saveLessonAnswer(answer, ""),
    () => undefined,
  );
  setRequestedSpeed(undefined);
  select(selection);
  play();
}

function setRequestedSpeed(speed: number | undefined): void {
  if (speed !== undefined) setSpeed(speed);
  else if (requestedSpeed !== undefined && playheadNow().speed === requestedSpeed) setPace("auto");
  requestedSpeed = speed;
}

function timeUs(text: string | undefined): number | undefined {
  const duration = text === undefined ? undefined : parseDuration(text);
  return duration?.ok === true ? duration.value : undefined;
}
