import type { GivenAnswer } from "../../run/state/answers-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { useView } from "../../run/state/view-store.ts";

/**
 * Saves a submitted answer for the answers page.
 *
 * @param choice - Zero-based index of the choice. A skipped question is not saved.
 * @param lesson - Defaults to the open lesson.
 */
export async function saveLessonAnswer(
  choice: number | "skipped",
  reason: string,
  lesson?: string,
): Promise<void> {
  const questionRef = lesson === undefined ? currentQuestion() : { lesson };
  if (questionRef === undefined || choice === "skipped") return;
  const store = await import("../../run/state/answers-store.ts").catch(() => undefined);
  const { group } = useView.getState();
  store?.recordAnswer({ ...questionRef, choice: choice + 1, reason, group });
}

/**
 * Returns the fields that identify the open question in a stored answer:
 *
 * - A gallery question is identified by its lesson's name.
 * - Any other question is stored in full with the answer.
 *
 * Returns undefined if the run's settings differ from those that the question assumes. An answer could not be graded in
 * that case, so it is not stored.
 */
function currentQuestion(): Pick<GivenAnswer, "lesson" | "question"> | undefined {
  const { entry } = currentRunOrigin();
  const { info } = runNow();
  if (info?.questionWrittenFor !== undefined) return undefined;
  if (entry !== undefined && info?.hasOwnQuestion !== true) return { lesson: entry.name };
  const { predict } = useLesson.getState();
  if (predict === undefined || info === undefined) return undefined;
  const { question, choices, answer } = predict;
  return { lesson: info.title, question: { question, choices, answer } };
}
