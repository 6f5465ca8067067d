import { useEffect, useState, type ReactNode } from "react";
import { details } from "virtual:gallery-details";
import { useLesson } from "../../run/state/lesson-store.ts";
import { useRun, type RunState } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { Form, LinkButton, SubmitButton } from "../../shared/components/controls.tsx";
import { Choices, Violations } from "../common/question.tsx";
import { Grade } from "../common/grade.tsx";
import {
  exerciseHash,
  exerciseStorageKey,
  isUnsolvedExercise,
  useIsUnsolvedExercise,
} from "../common/exercise-state.ts";
import { saveLessonAnswer } from "../common/save-answer.ts";
import { markLessonCompleted } from "../courses/course-storage.ts";
import { exerciseAfter, findExercise, type Exercise } from "./exercise.ts";
import "./exercises.css";

/** Delay before the hint appears, so that the user tries without it first. */
const HINT_AFTER_MS = 60_000;
const SUBJECT = "exercise";

const isViolated = ({ report }: RunState): boolean =>
  report?.checks.some(({ verdict }) => verdict === "invalid") === true;

// The panel is not mounted while the user works in another tab, so a notice leads back to the question.
useRun.subscribe((run, before) => {
  if (run.report === before.report) return;
  if (!isViolated(run) || !isUnsolvedExercise() || useView.getState().workspace === "lesson")
    return dismiss(SUBJECT);
  const action = { label: "Identify the bug", run: () => setView({ workspace: "lesson" }) };
  notify({ subject: SUBJECT, text: "A check is violated.", action });
});

/** Shows the task of a bug-finding exercise, then the question once a check is violated, then the explanation. */
export function ExercisePanel({ name }: { readonly name: string }): ReactNode {
  const exercise = findExercise(name);
  const next = exerciseAfter(name);
  useEffect(() => dismiss(SUBJECT), []);
  return (
    <aside className="lesson stack" aria-label="Find the bug">
      {/* A scrollable region must be keyboard focusable. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex */}
      <div className="lesson-text exercise" tabIndex={0}>
        <h2 className="lesson-headline">Find the bug</h2>
        {exercise === undefined ? (
          <p>This page no longer has the exercise “{name}”.</p>
        ) : (
          <Steps key={name} {...exercise} />
        )}
      </div>
      <p className="lesson-foot row">
        <a href="#/exercises">All exercises</a>
        {next !== undefined && <a href={exerciseHash(next.name)}>Next: {next.title}</a>}
      </p>
    </aside>
  );
}

function Steps({ name, question, bug }: Exercise): ReactNode {
  const task = useLesson((state) => state.text);
  const [choice, setChoice] = useState<number>();
  const [isAnswered, setAnswered] = useState(false);
  const isSolved = !useIsUnsolvedExercise();
  const isFound = useRun(isViolated);
  const onSubmit = (): void => {
    setAnswered(true);
    void saveLessonAnswer(choice!, "", exerciseStorageKey(name));
    if (choice === question.answer - 1) markLessonCompleted(exerciseStorageKey(name));
  };
  if (isSolved || isAnswered)
    return (
      <>
        <Grade item={question} choice={choice ?? question.answer - 1} />
        <Explanation {...bug} />
      </>
    );
  return (
    <>
      {!isFound && <p className="prose">{task}</p>}
      <output className="second">
        <Violations />
      </output>
      {isFound && (
        <Form className="predict" onSubmit={onSubmit}>
          <Choices item={question} choice={choice} onChoose={setChoice} />
          <SubmitButton>Answer</SubmitButton>
        </Form>
      )}
      <Hint text={bug.hint} />
    </>
  );
}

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

/** Shows the protocol's rule next to the buggy one, and links to a schedule that exposes the bug. */
function Explanation({ scenario, correctRule, buggyRule, source }: Exercise["bug"]): ReactNode {
  const name = `known-bad/${scenario}`;
  return (
    <>
      <dl className="bug-lines">
        <dt className="label">The protocol</dt>
        <dd>{renderRule(correctRule, buggyRule)}</dd>
        <dt className="label">This code</dt>
        <dd>{renderRule(buggyRule, correctRule)}</dd>
      </dl>
      <p className="xs quiet">{source}</p>
      <p className="prose">{details[name]?.summary}</p>
      <LinkButton href={runHash({ name })}>A schedule that exposes it</LinkButton>
    </>
  );
}

/** Renders pseudocode, and highlights the lines that its counterpart does not have. */
function renderRule(text: string, counterpart: string): ReactNode {
  const uniqueKey = createUniqueKeys();
  return text.split("\n").map((line) => (
    <pre key={uniqueKey(line)} className={counterpart.split("\n").includes(line) ? undefined : "strong"}>
      {line}
    </pre>
  ));
}
