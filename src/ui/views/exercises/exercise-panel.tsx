import { useEffect, useState, type FormEvent, type ReactNode } from "react";
import { formatWordList } from "../../shared/format/list.ts";
import { saveLessonAnswer } from "../common/save-answer.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { markLessonCompleted, useCompletedLessons } from "../courses/course-storage.ts";
import { useRun } from "../../run/state/run-store.ts";
import { exerciseAfter, findExercise, type Exercise } from "./exercise.ts";
import { Explanation } from "./explanation.tsx";
import { exerciseFile, exerciseHash, exerciseStorageKey } from "../common/exercise-state.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { setView } from "../../run/state/view-store.ts";
import "./exercises.css";

/**
 * Side panel for a bug-finding exercise. Shows the task, then the question once a check is violated, then the
 * explanation.
 */
export function ExercisePanel({ name }: { readonly name: string }): ReactNode {
  const exercise = findExercise(name);
  const next = exerciseAfter(name);
  return (
    <aside className="lesson" aria-label="Find the bug">
      {/* A scrollable region must be keyboard focusable. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex */}
      <div className="lesson-text" tabIndex={0}>
        {exercise === undefined ? (
          <p>This page no longer has the exercise “{name}”.</p>
        ) : (
          <Steps key={name} exercise={exercise} />
        )}
      </div>
      <p className="lesson-foot">
        <a href="#/exercises">All exercises</a>
        {next !== undefined && <a href={exerciseHash(next.name)}>Next: {next.title}</a>}
      </p>
    </aside>
  );
}

function Steps({ exercise }: { readonly exercise: Exercise }): ReactNode {
  const { question, name } = exercise;
  const task = useLesson((state) => state.text);
  const [chosen, setChosen] = useState<number>();
  const isSolved = useCompletedLessons(({ names }) => names.includes(exerciseStorageKey(name)));
  useViolationNotice(name, !isSolved && chosen === undefined);
  const checks = useRun((state) => state.report?.checks);
  const violated = checks?.filter(({ verdict }) => verdict === "invalid").map((check) => check.name) ?? [];
  const answer = (choice: number): void => {
    setChosen(choice);
    void saveLessonAnswer(choice, "", exerciseStorageKey(name));
    if (choice === question.answer - 1) markLessonCompleted(exerciseStorageKey(name));
  };
  if (isSolved || chosen !== undefined)
    return <Explanation exercise={exercise} chosen={chosen ?? question.answer - 1} />;
  return (
    <>
      {violated.length === 0 && <p className="prose">{task}</p>}
      <output className="exercise-found">
        {violated.length > 0
          ? `This run violates ${formatWordList(violated)}.`
          : checks === undefined
            ? "Computing the run…"
            : "No check is violated in this run."}
      </output>
      {violated.length > 0 && <Question exercise={exercise} onAnswer={answer} />}
      <Hint text={exercise.bug.hint} />
    </>
  );
}

interface QuestionProps {
  readonly exercise: Exercise;
  readonly onAnswer: (choice: number) => void;
}

function Question({ exercise: { question }, onAnswer }: QuestionProps): ReactNode {
  const [choice, setChoice] = useState<number>();
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (choice !== undefined) onAnswer(choice);
  };
  const uniqueKey = createUniqueKeys();
  return (
    <form className="predict" onSubmit={onSubmit}>
      <fieldset>
        <legend>{question.question}</legend>
        {question.choices.map((text, index) => (
          <label key={uniqueKey(text)} className="choice">
            <input type="radio" name="bug" checked={choice === index} onChange={() => setChoice(index)} />
            <span>{text}</span>
          </label>
        ))}
      </fieldset>
      <button type="submit" className="primary" disabled={choice === undefined}>
        Answer
      </button>
    </form>
  );
}

/** Delay before the hint appears, so that the user tries without it first. */
const HINT_AFTER_MS = 60_000;

function Hint({ text }: { readonly text: string }): ReactNode {
  const [isDue, setDue] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setDue(true), HINT_AFTER_MS);
    return () => clearTimeout(timer);
  }, []);
  if (!isDue) return <p className="quiet">A hint appears after a minute.</p>;
  return (
    <details>
      <summary>Hint</summary>
      <p className="prose">{text}</p>
    </details>
  );
}

const SUBJECT = "exercise";

let stopWatching = (): void => {};

/**
 * Watches the run while the exercise panel is unmounted, for example behind another tab on a phone. If a check is
 * violated, shows a notice that links back to the question.
 */
function useViolationNotice(name: string, isOpen: boolean): void {
  useEffect(() => {
    stopWatching();
    dismiss(SUBJECT);
    return () => {
      if (isOpen) stopWatching = watch(exerciseFile(name));
    };
  }, [name, isOpen]);
}

function watch(file: string): () => void {
  const stop = useRun.subscribe(({ source, report }, before) => {
    if (source?.file !== file) {
      stop();
      dismiss(SUBJECT);
    } else if (report !== before.report) notifyViolation(report?.checks ?? []);
  });
  return stop;
}

function notifyViolation(checks: readonly { readonly verdict: string }[]): void {
  if (!checks.some(({ verdict }) => verdict === "invalid")) return dismiss(SUBJECT);
  notify({
    subject: SUBJECT,
    text: "A check is violated.",
    action: { label: "Identify the bug", run: () => setView({ workspace: "lesson" }) },
  });
}
