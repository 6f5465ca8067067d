import { useEffect, useMemo } from "react";
import type { RunInfo } from "../../../session/index.ts";
import { askedAtUs, isWithheld, timeUsOf, useLesson } from "../../run/state/lesson-store.ts";
import { pauseAt, play, revealRun } from "../../run/state/player.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { LESSON_STEPS, setView, useIsHidden, useView, type LessonStep } from "../../run/state/view-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { setRequestedSpeed } from "./begin-run.ts";
import { splitLesson, type LessonSections } from "./lesson-sections.ts";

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

/** Returns whether the lesson shows the shard map instead of the topology, as it does with a figure of moved keys. */
export function showsShardMap({ figure }: RunInfo): boolean {
  return figure?.series?.some((one) => /^keys-moved\b/.test(one)) === true;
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
  const isAfterRun = step === "explain" || step === "try";
  const endUs = useRun(({ done, info }) => (isAfterRun && done ? (info?.untilUs ?? 0) : 0));
  const hasUnseenPart = usePlayhead(({ seenUs }) => seenUs < endUs);
  useEffect(() => {
    if (!isDue || !hasRun) return;
    useLesson.setState({ isStepPending: false });
    playStep(step, sections);
  }, [isDue, hasRun, step, sections]);
  useEffect(() => {
    if (!isRevealed && isAfterRun) useLesson.setState({ isRevealedEarly: true });
  }, [isAfterRun, isRevealed]);
  useEffect(() => {
    // The playhead stays at the key moment, while the key figure shows the whole run.
    if (hasUnseenPart) revealRun();
  }, [hasUnseenPart]);
  const stopUs = step === "watch" ? sections.watch.timeUs : undefined;
  useEffect(() => {
    if (stopUs === undefined) return undefined;
    return usePlayhead.subscribe((now, before) => {
      if (now.isPlaying && before.timeUs < stopUs && now.timeUs >= stopUs) pauseAt(stopUs);
    });
  }, [stopUs]);
}

function playStep(step: LessonStep, { setup, watch, explain, try: tryIt }: LessonSections): void {
  const { predict } = useLesson.getState();
  const askedUs = predict === undefined ? 0 : askedAtUs(predict);
  const watchedUs = watch.timeUs ?? runNow().info!.untilUs;
  const keyMomentUs = explain.timeUs ?? timeUsOf(predict?.revealAt) ?? watchedUs;
  const plays = step === "watch" && !prefersReducedMotion() && askedUs < watchedUs;
  const timesUs: Record<LessonStep, number> = {
    setup: setup.timeUs ?? Math.min(askedUs, playheadNow().timeUs),
    predict: askedUs,
    watch: plays ? askedUs : watchedUs,
    explain: keyMomentUs,
    try: tryIt.timeUs ?? keyMomentUs,
  };
  pauseAt(timesUs[step]);
  setRequestedSpeed(
    plays && watch.timeUs !== undefined ? (watchedUs - askedUs) / 1e6 / WATCH_SECONDS : undefined,
  );
  if (plays) play();
}
