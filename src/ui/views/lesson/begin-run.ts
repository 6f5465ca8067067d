import { parseDuration } from "../../../base/index.ts";
import type { GalleryHead } from "../../shared/catalog/scenarios.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { play, resetPlayhead, setPace, setSpeed, settle } from "../../run/state/player.ts";
import { select, type Selection } from "../../run/state/selection-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { askedAtUs, commitPrediction, useLesson } from "../../run/state/lesson-store.ts";

type View = GalleryHead["view"];

/** Time to read the line over the stage before anything moves, ms. */
const BREATH_MS = 900;

/** The speed that a document asked for, until the reader or another document chooses one. */
let askedSpeed: number | undefined;

/**
 * Begins a run where its document wants: at `view.from`, at `view.speed`. With an opening the stage stands alone, and
 * the selection waits for the end of it. Readers who want no motion find the run paused; an opening then begins at its
 * question.
 */
export function beginRun(view: View, isLeft: () => boolean): void {
  const fromUs = timeUs(view?.from) ?? 0;
  const toUs = timeUs(view?.to) ?? 0;
  const { predict } = useLesson.getState();
  const opening = openingLine(view);
  const isStill = prefersReducedMotion();
  setAskedSpeed(view?.speed);
  if (toUs > fromUs) setView({ spanUs: toUs - fromUs });
  if (opening !== undefined) {
    useLesson.setState({ opening });
    select({ kind: "none" });
  }
  const atUs = opening !== undefined && isStill ? askedAtUs(predict!) : fromUs;
  if (atUs > 0) {
    resetPlayhead(atUs);
    settle();
  }
  if (isStill) return;
  if (opening === undefined) return play();
  setTimeout(() => {
    const isUntouched = playheadNow().timeUs === atUs && useLesson.getState().opening === opening;
    if (!isLeft() && isUntouched) play();
  }, BREATH_MS);
}

/** Before the run is there: shows the line that it opens with. */
export function announceRun(view: View): void {
  useLesson.setState({ opening: openingLine(view) });
}

/** The line over the stage; undefined where nothing is asked, or the reader has answered. */
function openingLine(view: View): string | undefined {
  const { predict, answer } = useLesson.getState();
  return predict !== undefined && answer === undefined ? view?.opening : undefined;
}

/** Ends the opening with an answer, or without one: lesson and panels come, and the run goes on at its usual pace. */
export function endOpening(answer: number | "skipped", selection: Selection): void {
  commitPrediction(answer, "");
  // The opening has already requested the lesson panel, which includes this module.
  void import("./keep-answer.ts").then(
    ({ keepAnswer }) => keepAnswer(answer, ""),
    () => undefined,
  );
  setAskedSpeed(undefined);
  select(selection);
  play();
}

function setAskedSpeed(speed: number | undefined): void {
  if (speed !== undefined) setSpeed(speed);
  else if (askedSpeed !== undefined && playheadNow().speed === askedSpeed) setPace("auto");
  askedSpeed = speed;
}

function timeUs(text: string | undefined): number | undefined {
  const duration = text === undefined ? undefined : parseDuration(text);
  return duration?.ok === true ? duration.value : undefined;
}
