import type { ReactNode } from "react";
import { openSaved, saveRun, showBranch } from "../../run/engine/run-controller.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { TextButton } from "../../shared/components/controls.tsx";
import { formatWordList } from "../../shared/format/list.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { describeUserChanges } from "../inspector/user-changes.ts";

/** Warns that the lesson's text was written for another run, and offers that run. */
export function ChangedRunNotice(): ReactNode {
  const info = useRun((state) => state.info);
  const { entry } = currentRunOrigin();
  // An author's text is taken to describe the same run as the question.
  const isChanged = entry === undefined ? info?.questionWrittenFor !== undefined : info?.differsFromFile;
  if (info === undefined || isChanged !== true) return null;
  return (
    <p className="lesson-changed" role="note">
      This text describes the original run. The run shown changes{" "}
      {formatWordList(describeUserChanges(info, entry?.seed))}.{" "}
      <TextButton onClick={() => void showOriginalRun()}>Show the original run</TextButton>
    </p>
  );
}

async function showOriginalRun(): Promise<void> {
  const { entry } = currentRunOrigin();
  const { hasOwnQuestion, questionWrittenFor } = runNow().info!;
  const { fingerprint: _, ...run } = (await saveRun())!;
  const { hide, course, group } = useView.getState();
  const hasItsQuestion = useLesson.getState().predict !== undefined && hasOwnQuestion !== true;
  const branch = questionWrittenFor?.branch ?? 0;
  // Starting over brings the lesson's question back. Otherwise, the reader keeps the step, answer and branches.
  if (entry !== undefined && (!hasItsQuestion || run.seed !== entry.seed))
    goTo(runHash({ name: entry.name, workspace: "lesson", hide, course, class: group }));
  else if (branch !== 0 || run.set.length === 0) await showBranch(branch);
  else if (await openSaved({ ...run, set: [], shown: 0 })) useLesson.setState({ isStepPending: true });
}
