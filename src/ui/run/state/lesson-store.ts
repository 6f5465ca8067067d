import { create } from "zustand";
import { parseDuration } from "../../../base/index.ts";
import { readLesson, type GalleryHead, type Prediction } from "../../shared/catalog/scenarios.ts";
import { setGate } from "./player.ts";
import { runNow, useRun } from "./run-store.ts";
import { useView } from "./view-store.ts";

interface LessonState {
  readonly status: "none" | "loading" | "ready";
  readonly text: string;
  readonly predict: Prediction | undefined;
  /** Index of the submitted choice, `skipped`, or undefined while the question is unanswered. */
  readonly answer: number | "skipped" | undefined;
  readonly reason: string;
  /**
   * Whether the user answered while the run had different settings than the question assumes. Such an answer stays
   * ungraded even if the user restores the settings.
   */
  readonly isUngraded: boolean;
  /** Whether the route is still opening the run and placing the playhead. */
  readonly isOpening: boolean;
  /** Whether the playhead has yet to move to the time that belongs to the current step. */
  readonly isStepPending: boolean;
  /** Whether the lesson editor is open. */
  readonly isEditing: boolean;
  /** Whether the user went on to the explanation, possibly before the run revealed the answer. */
  readonly isRevealedEarly: boolean;
  /**
   * Whether an edit has replaced the scenario with one that this lesson was not written for. The lesson and its
   * question are then hidden, but retained so that undo can restore them.
   */
  readonly isDetached: boolean;
  /** Whether the user is in another tab than Lesson. The question blocks nothing there. */
  readonly isInBackground: boolean;
}

const none: LessonState = {
  status: "none",
  text: "",
  predict: undefined,
  answer: undefined,
  reason: "",
  isUngraded: false,
  isOpening: false,
  isStepPending: false,
  isEditing: false,
  isRevealedEarly: false,
  isDetached: false,
  isInBackground: true,
};

/** The lesson for the open run. The user must submit a prediction before the answer is shown. */
export const useLesson = create<LessonState>(() => none);

useRun.subscribe(({ info }, before) => {
  // An edited question belongs to its branch, so the lesson follows edits of the YAML, undo and redo.
  const isEdited = info?.hasOwnQuestion === true || before.info?.hasOwnQuestion === true;
  if (isEdited && info !== before.info && !useLesson.getState().isOpening) {
    useLesson.setState({ predict: info?.predict });
    updateGate();
  }
  if (info?.isLessonDetached !== before.info?.isLessonDetached) setDetached(info?.isLessonDetached === true);
});

useView.subscribe(({ workspace }, before) => {
  if (workspace === before.workspace) return;
  useLesson.setState({ isInBackground: workspace !== "lesson" });
  updateGate();
});

function setDetached(isDetached: boolean): void {
  useLesson.setState({ isDetached });
  updateGate();
}

function updateGate(): void {
  const lesson = useLesson.getState();
  setGate(isWithheld(lesson) ? askedAtUs(lesson.predict!) : Infinity);
}

/**
 * Opens the lesson editor so that the user can write a lesson for the open run. Replaces any question left from
 * an earlier lesson, and makes the lesson visible if it was hidden (see `isDetached`).
 */
export function startWriting(): void {
  useLesson.setState({
    status: "ready",
    isEditing: true,
    isDetached: false,
    predict: runNow().info?.predict,
  });
}

/**
 * Returns whether the run's results must be hidden because the user has not yet answered the lesson's question, which
 * asks them to predict the outcome.
 */
export function isWithheld({ predict, answer, isDetached, isInBackground }: LessonState): boolean {
  return !isDetached && !isInBackground && predict !== undefined && answer === undefined;
}

/** Returns the time at which playback pauses for the question. Default: the start of the run. */
export function askedAtUs({ at }: Prediction): number {
  return timeUsOf(at) ?? 0;
}

/**
 * Returns whether the explanation may be shown: the user has answered and has either seen the outcome or requested the
 * explanation early.
 */
export function isExplained(
  { predict, answer, isRevealedEarly, isDetached }: LessonState,
  seenUs: number,
): boolean {
  if (isDetached || predict === undefined || answer === "skipped") return true;
  return answer !== undefined && (isRevealedEarly || seenUs >= (timeUsOf(predict.revealAt) ?? 0));
}

/** Returns whether there is a lesson text or a question to show. */
export function hasLesson({ status, predict, isDetached }: LessonState): boolean {
  return !isDetached && (status !== "none" || predict !== undefined);
}

/** Initializes the lesson for a newly opened run, from its gallery entry or from lesson text supplied with a file. */
export function beginLesson(
  entry: GalleryHead | undefined,
  text: string | undefined,
  predict: Prediction | undefined,
): void {
  const { isOpening } = useLesson.getState();
  useLesson.setState({
    ...none,
    predict,
    isOpening,
    isInBackground: useView.getState().workspace !== "lesson",
  });
  requestedLesson = "";
  // Hide the lesson if the user has replaced the run's scenario with one that the lesson was not written for. A `text`
  // or `predict` argument was written for the current scenario, so the lesson stays visible if either is passed.
  setDetached(text === undefined && predict === undefined && runNow().info?.isLessonDetached === true);
  if (text !== undefined) useLesson.setState({ status: "ready", text });
  else if (entry?.lesson !== undefined) void fetchLesson(entry);
}

/** Records the user's choice or skip, and lets playback continue past the question. */
export function commitPrediction(answer: number | "skipped", reason: string): void {
  const isUngraded = runNow().info?.questionWrittenFor !== undefined;
  useLesson.setState({ answer, reason, isUngraded });
  setGate(Infinity);
}

/** Makes the question unanswered again, which hides the results. */
export function reopenQuestion(): void {
  useLesson.setState({ answer: undefined, reason: "", isRevealedEarly: false, isStepPending: true });
  updateGate();
}

let requestedLesson = "";

async function fetchLesson(entry: GalleryHead): Promise<void> {
  requestedLesson = entry.name;
  useLesson.setState({ status: "loading" });
  const text = await readLesson(entry);
  if (requestedLesson === entry.name)
    useLesson.setState(text === undefined ? { status: "none" } : { status: "ready", text });
}

/** Parses an optional duration, such as `2s`. */
export function timeUsOf(text: string | undefined): number | undefined {
  const duration = text === undefined ? undefined : parseDuration(text);
  return duration?.ok === true ? duration.value : undefined;
}
