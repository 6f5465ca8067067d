import { useEffect } from "react";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { exerciseFile } from "./exercise-state.ts";

const SUBJECT = "mistake";

let stopWatching = (): void => {};

/**
 * While the calling panel is unmounted, as behind another tab on a phone, notifies the user of a violated check and
 * links back to the question.
 */
export function useViolationNotice(name: string, isOpen: boolean): void {
  useEffect(() => {
    stopWatching();
    dismiss(SUBJECT);
    return () => {
      if (isOpen) stopWatching = watch(exerciseFile(name));
    };
  }, [name, isOpen]);
}

function watch(file: string): () => void {
  const stop = useRun.subscribe(({ source, judgement }, before) => {
    if (source?.file !== file) {
      stop();
      dismiss(SUBJECT);
    } else if (judgement !== before.judgement) notifyViolation(judgement?.checks ?? []);
  });
  return stop;
}

function notifyViolation(checks: readonly { readonly verdict: string }[]): void {
  if (!checks.some(({ verdict }) => verdict === "invalid")) return dismiss(SUBJECT);
  notify({
    subject: SUBJECT,
    text: "A check is violated.",
    action: { word: "Identify the bug", run: () => setView({ tab: "lesson", isLessonOpen: true }) },
  });
}
