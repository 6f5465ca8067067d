import { useEffect, useMemo } from "react";
import { askedAtUs, isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { pause, play, seek } from "../../run/state/player.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { LESSON_STEPS, setView, useIsHidden, useView, type LessonStep } from "../../run/state/view-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { setRequestedSpeed } from "./begin-run.ts";
import { splitLesson, type LessonSections } from "./lesson-sections.ts";

export const STEP_TITLES: Readonly<Record<LessonStep, string>> = {
  setup: "Setup",
  predict: "Predict",
  watch: "Watch",
  explain: "Explain",
  try: "Try",
};

/** Wall-clock duration of a Watch step that has its own end time. */
const WATCH_SECONDS = 10;

export interface Steps {
  readonly sections: LessonSections;
  /** The steps that this lesson has, in order. */
  readonly steps: readonly LessonStep[];
  readonly step: LessonStep;
}

/** Returns the open lesson's steps and the current one, which never comes after an unanswered question. */
export function useSteps(): Steps {
  const text = useLesson((state) => state.text);
  const hasQuestion = useLesson((state) => state.predict !== undefined);
  const isUnanswered = useLesson(isWithheld);
  const hasControls = useRun(
    ({ info }) => info === undefined || info.params.length + (info.thingsToTry?.length ?? 0) > 0,
  );
  const isReadOnly = useIsHidden("changes");
  const wanted = useView((state) => state.step) ?? "setup";
  const sections = useMemo(() => splitLesson(text, hasQuestion), [text, hasQuestion]);
  const has: Partial<Record<LessonStep, boolean>> = {
    predict: hasQuestion,
    try: !isReadOnly && (hasControls || sections.try.text !== ""),
  };
  const steps = LESSON_STEPS.filter((name) => has[name] !== false);
  const limit = Math.min(
    LESSON_STEPS.indexOf(wanted),
    isUnanswered ? LESSON_STEPS.indexOf("predict") : Infinity,
  );
  return { sections, steps, step: steps.findLast((name) => LESSON_STEPS.indexOf(name) <= limit)! };
}

/** Shows a step and moves the run to the time that belongs to it. */
export function goToStep(step: LessonStep): void {
  setView({ step: step === "setup" ? undefined : step });
  useLesson.setState({ isStepPending: true });
}

/** Keeps playback in line with the current step. A position that a link or the user chose is left alone. */
export function useStepPlayback({ sections, step }: Steps): void {
  const isDue = useLesson((state) => state.isStepPending && !state.isOpening && state.status !== "loading");
  const hasRun = useRun((state) => state.info !== undefined);
  const isRevealed = useLesson((state) => state.isRevealedEarly);
  useEffect(() => {
    if (!isDue || !hasRun) return;
    useLesson.setState({ isStepPending: false });
    playStep(step, sections);
  }, [isDue, hasRun, step, sections]);
  useEffect(() => {
    if (!isRevealed && (step === "explain" || step === "try")) useLesson.setState({ isRevealedEarly: true });
  }, [step, isRevealed]);
  const stopUs = step === "watch" ? sections.watch.timeUs : undefined;
  useEffect(() => {
    if (stopUs === undefined) return undefined;
    return usePlayhead.subscribe((now, before) => {
      if (!now.isPlaying || before.timeUs >= stopUs || now.timeUs < stopUs) return;
      pause();
      seek(stopUs);
    });
  }, [stopUs]);
}

function playStep(step: LessonStep, sections: LessonSections): void {
  const { predict } = useLesson.getState();
  const askedUs = predict === undefined ? 0 : askedAtUs(predict);
  const { timeUs } = sections[step === "predict" ? "setup" : step];
  const endUs = timeUs ?? runNow().info!.untilUs;
  pause();
  setRequestedSpeed(undefined);
  if (step === "setup") seek(timeUs ?? Math.min(askedUs, playheadNow().timeUs));
  else if (step === "predict") seek(askedUs);
  else if (step !== "watch" || prefersReducedMotion() || endUs <= askedUs) seek(endUs);
  else {
    if (timeUs !== undefined) setRequestedSpeed((endUs - askedUs) / 1e6 / WATCH_SECONDS);
    seek(askedUs);
    play();
  }
}
