import { lazy, Suspense, type ReactNode } from "react";
import { useExerciseName } from "../common/exercise-state.ts";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { setView } from "../../run/state/view-store.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { isExplained, useLesson } from "../../run/state/lesson-store.ts";
import { PredictionForm } from "./prediction.tsx";
import "./lesson.css";

// Load the lesson body, and with it the Markdown parser, only when a lesson is first shown.
const LessonBody = onDemandWithoutSuspense(
  async () => (await import("./lesson-body.tsx")).LessonBody,
  <p className="quiet">Fetching the lesson…</p>,
);

const WriteLesson = lazy(async () => ({ default: (await import("./write-lesson.tsx")).WriteLesson }));

const ExercisePanel = lazy(async () => ({
  default: (await import("../exercises/exercise-panel.tsx")).ExercisePanel,
}));

export function LessonPanel(): ReactNode {
  const exercise = useExerciseName();
  if (exercise === undefined) return <Lesson />;
  return (
    <Suspense fallback={<p className="lesson" />}>
      <ExercisePanel name={exercise} />
    </Suspense>
  );
}

/** Shows the lesson's question, then its text. The text comes second because it reveals the answer. */
function Lesson(): ReactNode {
  const status = useLesson((state) => state.status);
  const text = useLesson((state) => state.text);
  const isWriting = useLesson((state) => state.isEditing);
  const seenUs = usePlayhead((state) => state.seenUs);
  const isRevealed = useLesson((state) => isExplained(state, seenUs));
  return (
    <aside className="lesson" aria-label="Lesson">
      {/* A scrollable region must be reachable by keyboard. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex */}
      <div className="lesson-text" tabIndex={0}>
        {isWriting ? (
          <Suspense fallback={null}>
            <WriteLesson />
          </Suspense>
        ) : (
          <PredictionForm />
        )}
        {status === "loading" && isRevealed && !isWriting && <p className="quiet">Fetching the lesson…</p>}
        {status === "ready" && isRevealed && !isWriting && <LessonBody text={text} />}
      </div>
      <p className="lesson-foot">
        <button type="button" className="textual" onClick={() => setView({ isHelpOpen: true })}>
          Assumptions
        </button>
        <button
          type="button"
          className="textual second wide write-toggle"
          aria-pressed={isWriting}
          onClick={() => useLesson.setState({ isEditing: !isWriting })}
        >
          {isWriting ? "Read it" : "Write"}
        </button>
        <button
          type="button"
          className="textual second wide"
          onClick={() => setView({ isLessonOpen: false })}
        >
          Hide lesson
        </button>
      </p>
    </aside>
  );
}
