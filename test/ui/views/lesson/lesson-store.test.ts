import { expect, it } from "vitest";
import type { RunInfo } from "../../../../src/session/index.ts";
import { beginLesson, hasLesson, isWithheld, useLesson } from "../../../../src/ui/run/state/lesson-store.ts";
import { playheadNow } from "../../../../src/ui/run/state/playhead-store.ts";
import { useRun } from "../../../../src/ui/run/state/run-store.ts";
import { setView } from "../../../../src/ui/run/state/view-store.ts";

it("hides a detached lesson and its question, and keeps the text", () => {
  const shown = (): unknown[] => {
    const lesson = useLesson.getState();
    return [hasLesson(lesson), isWithheld(lesson), playheadNow().gateUs, lesson.text];
  };
  setView({ workspace: "lesson" });
  beginLesson(undefined, "My text", { question: "Which?", choices: ["a", "b"], answer: 1, at: "1s" });
  useRun.setState({ info: { isLessonDetached: true } as RunInfo });
  expect(shown()).toEqual([false, false, Infinity, "My text"]);
  useRun.setState({ info: {} as RunInfo });
  expect(shown()).toEqual([true, true, 1_000_000, "My text"]);
});
