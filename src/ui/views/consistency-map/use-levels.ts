import { useEffect } from "react";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { checkRunConsistency } from "./check-run.ts";
import { useLevelsStore, type RunLevels } from "./levels-store.ts";

/** Interval between interim checks while a run is being computed. */
const RECHECK_INTERVAL_MS = 2_000;

/**
 * Returns the current run's consistency verdicts, and checks it again as it grows or is replaced. Returns undefined
 * before the first check and until the user has made the lesson's prediction.
 */
export function useLevels(): RunLevels | undefined {
  const withheld = useLesson(isWithheld);
  const data = useRun((state) => state.data);
  const isOver = useRun((state) => state.done || state.budget !== undefined);
  useEffect(() => {
    if (withheld || data === undefined) return;
    const check = (): void => void checkRunConsistency();
    check();
    if (isOver) return;
    const timer = setInterval(check, RECHECK_INTERVAL_MS);
    return () => clearInterval(timer);
  }, [withheld, data, isOver]);
  return useKnownLevels();
}

/** Returns the same verdicts as `useLevels`, without starting a check. */
export function useKnownLevels(): RunLevels | undefined {
  const withheld = useLesson(isWithheld);
  const data = useRun((state) => state.data);
  const levels = useLevelsStore((state) => (state.data === data ? state.levels : undefined));
  return withheld ? undefined : levels;
}
