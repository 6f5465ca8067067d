import { create } from "zustand";
import { parseDuration } from "../../../base/index.ts";
import { readLesson, type GalleryHead, type Prediction } from "../../shared/catalog/scenarios.ts";
import { setGate } from "./player.ts";
import { runNow, useRun } from "./run-store.ts";

interface LessonState {
  readonly status: "none" | "loading" | "ready";
  readonly text: string;
  readonly predict: Prediction | undefined;
  /** Index of the committed choice, `skipped`, or undefined as long as the question stands. */
  readonly answer: number | "skipped" | undefined;
  readonly reason: string;
  /** The answer is about a run with other settings than the question's. Undoing the change does not make it gradable. */
  readonly isUngraded: boolean;
  /** One line over the stage, which is shown alone until the question is answered or passed over. */
  readonly opening: string | undefined;
  /** Its author works on it. */
  readonly isWriting: boolean;
  /** The reader wants the explanation before the run has shown the answer. */
  readonly isImpatient: boolean;
  /** The scenario no longer refers to this lesson. The lesson and its question are hidden but kept, so undo restores them. */
  readonly isDetached: boolean;
}

const none: LessonState = {
  status: "none",
  text: "",
  predict: undefined,
  answer: undefined,
  reason: "",
  isUngraded: false,
  opening: undefined,
  isWriting: false,
  isImpatient: false,
  isDetached: false,
};

/** The lesson beside the run. A prediction is committed before its answer is shown. */
export const useLesson = create<LessonState>(() => none);

useRun.subscribe(({ info }, before) => {
  if (info?.isLessonDetached !== before.info?.isLessonDetached) setDetached(info?.isLessonDetached === true);
});

function setDetached(isDetached: boolean): void {
  useLesson.setState(isDetached ? { isDetached, opening: undefined } : { isDetached });
  const lesson = useLesson.getState();
  setGate(isWithheld(lesson) ? askedAtUs(lesson.predict!) : Infinity);
}

/** Opens the lesson editor. The text of a hidden lesson becomes editable again, without its question. */
export function startWriting(): void {
  useLesson.setState({ status: "ready", isWriting: true, isDetached: false, predict: undefined });
}

/** True while results would give the answer away. */
export function isWithheld({ predict, answer, isDetached }: LessonState): boolean {
  return !isDetached && predict !== undefined && answer === undefined;
}

/** The time at which the run stops to ask, µs; its start unless the question names one. */
export function askedAtUs({ at }: Prediction): number {
  return timeUsOf(at) ?? 0;
}

/** True once the answer may be explained: the reader has answered, and has seen it happen or asked for it before. */
export function isExplained(
  { predict, answer, isImpatient, isDetached }: LessonState,
  seenUs: number,
): boolean {
  if (isDetached || predict === undefined || answer === "skipped") return true;
  return answer !== undefined && (isImpatient || seenUs >= (timeUsOf(predict.revealAt) ?? 0));
}

/** True when there is something to read or to answer. */
export function hasLesson({ status, predict, isDetached }: LessonState): boolean {
  return !isDetached && (status !== "none" || predict !== undefined);
}

/** A run was opened: what it asks, and its gallery entry or the text of a lesson that came with a file. */
export function beginLesson(
  entry: GalleryHead | undefined,
  text: string | undefined,
  predict: Prediction | undefined,
): void {
  useLesson.setState({ ...none, predict });
  wanted = "";
  // A text or a question that came with the run was written for it, even if the scenario was replaced.
  setDetached(text === undefined && predict === undefined && runNow().info?.isLessonDetached === true);
  if (text !== undefined) useLesson.setState({ status: "ready", text });
  else if (entry !== undefined) void fetchLesson(entry);
}

/** The reader committed to a choice, or would rather not choose: the run may pass the question. */
export function commitPrediction(answer: number | "skipped", reason: string): void {
  const isUngraded = runNow().info?.questionWrittenFor !== undefined;
  useLesson.setState({ answer, reason, isUngraded, opening: undefined });
  setGate(Infinity);
}

let wanted = "";

async function fetchLesson(entry: GalleryHead): Promise<void> {
  wanted = entry.name;
  useLesson.setState({ status: "loading" });
  const text = await readText(entry);
  if (wanted === entry.name)
    useLesson.setState(text === undefined ? { status: "none" } : { status: "ready", text });
}

async function readText(entry: GalleryHead): Promise<string | undefined> {
  return entry.lesson === undefined
    ? (await import("./lesson-summary.ts")).readSummary(entry)
    : readLesson(entry);
}

function timeUsOf(text: string | undefined): number | undefined {
  const duration = text === undefined ? undefined : parseDuration(text);
  return duration?.ok === true ? duration.value : undefined;
}
