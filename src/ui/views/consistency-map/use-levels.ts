import { useEffect } from "react";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { judgeRun } from "./judge-run.ts";
import { useLevelsStore, type RunLevels } from "./levels-store.ts";

/** Interval between interim verdicts while a run is being computed, ms. */
const AGAIN_MS = 2_000;

/**
 * Verdicts of the shown run under the models; undefined before the first one and while a question is unanswered. The run
 * is judged again as it grows, and when another one is shown.
 */
export function useLevels(): RunLevels | undefined {
  const withheld = useLesson(isWithheld);
  const data = useRun((state) => state.data);
  const isOver = useRun((state) => state.done || state.budget !== undefined);
  useEffect(() => {
    if (withheld || data === undefined) return;
    const judge = (): void => void judgeRun();
    judge();
    if (isOver) return;
    const timer = setInterval(judge, AGAIN_MS);
    return () => clearInterval(timer);
  }, [withheld, data, isOver]);
  return useKnownLevels();
}

/** The same, without starting a checker. */
export function useKnownLevels(): RunLevels | undefined {
  const withheld = useLesson(isWithheld);
  const data = useRun((state) => state.data);
  const levels = useLevelsStore((state) => (state.data === data ? state.levels : undefined));
  return withheld ? undefined : levels;
}
