import { useEffect } from "react";
import { resetPlayhead, settle } from "../../run/state/player.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";

/** Keeps the playhead from passing an unanswered question, because the rest of the run would reveal the answer. */
export function useQuestionLimit(): void {
  useEffect(() => {
    const holdBack = (): void => {
      const { timeUs, seenUs, gateUs } = playheadNow();
      if (seenUs <= gateUs) return;
      resetPlayhead(Math.min(timeUs, gateUs));
      settle();
    };
    holdBack();
    return usePlayhead.subscribe(holdBack);
  }, []);
}
