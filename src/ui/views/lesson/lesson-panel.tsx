import { lazy, Suspense, useState, type FormEvent, type ReactNode } from "react";
import { CheckIcon, XIcon } from "lucide-react";
import { useExerciseName } from "../common/exercise-state.ts";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { askedAtUs, commitPrediction, isExplained, useLesson } from "../../run/state/lesson-store.ts";
import { formatSeconds, formatTimestamp } from "../../shared/format/time.ts";
import { goToEvent, play } from "../../run/state/player.ts";
import { setView } from "../../run/state/view-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import type { Prediction } from "../../shared/catalog/scenarios.ts";
import { AWAITING_PREDICTION_TEXT } from "../playback/play-actions.ts";
import { saveLessonAnswer } from "../common/save-answer.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { narratedKinds, recentKeyEvents } from "../../../session/index.ts";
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
      </p>
    </aside>
  );
}

/**
 * Guides the user through three steps: predict, observe, and explain. The question appears at its scheduled time. The
 * explanation appears after the run has shown the answer.
 */
function PredictionForm(): ReactNode {
  const predict = useLesson((state) => state.predict);
  const answer = useLesson((state) => state.answer);
  const isQuestionPending = usePlayhead(({ timeUs, gateUs }) => timeUs >= gateUs);
  if (predict === undefined) return null;
  if (answer !== undefined) return <Answer predict={predict} answer={answer} />;
  return isQuestionPending ? <Question predict={predict} /> : <UpcomingQuestion predict={predict} />;
}

/** Announces a question without showing it, because the user has not yet seen the events that it depends on. */
function UpcomingQuestion({ predict }: { readonly predict: Prediction }): ReactNode {
  const hasText = useLesson((state) => state.status !== "none");
  return (
    <section className="predict" aria-label="Upcoming question">
      <p className="read">
        At {formatTimestamp(askedAtUs(predict))} the run stops with a question.
        {hasText && " The lesson follows your answer."}
      </p>
      <button type="button" className="textual second" onClick={() => commitPrediction("skipped", "")}>
        {hasText ? "Read the lesson now" : "Skip the question"}
      </button>
      <RecentKeyEvents />
    </section>
  );
}

function Question({ predict }: { readonly predict: Prediction }): ReactNode {
  const [choice, setChoice] = useState<number>();
  const [reason, setReason] = useState("");
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (choice === undefined) return;
    commitPrediction(choice, reason);
    void saveLessonAnswer(choice, reason);
    play();
  };
  const uniqueKey = createUniqueKeys();
  return (
    <form className="predict" onSubmit={onSubmit} tabIndex={-1}>
      <p className="predict-waits">{AWAITING_PREDICTION_TEXT}.</p>
      <fieldset>
        <legend>{predict.question}</legend>
        {predict.choices.map((text, index) => (
          <label key={uniqueKey(text)} className="choice">
            <input
              type="radio"
              name="prediction"
              checked={choice === index}
              onChange={() => setChoice(index)}
            />
            <span>{text}</span>
          </label>
        ))}
      </fieldset>
      <label className="reason">
        <span className="label">Because</span>
        <input
          type="text"
          value={reason}
          placeholder="One line, in your own words"
          onChange={(event) => setReason(event.currentTarget.value)}
        />
      </label>
      <div className="predict-go">
        <button type="submit" className="primary" disabled={choice === undefined}>
          Commit and watch
        </button>
        {choice === undefined && (
          <button type="button" className="textual second" onClick={skip}>
            Skip
          </button>
        )}
      </div>
    </form>
  );
}

function skip(): void {
  commitPrediction("skipped", "");
  play();
}

interface AnswerProps {
  readonly predict: Prediction;
  readonly answer: number | "skipped";
}

function Answer({ predict, answer }: AnswerProps): ReactNode {
  const reason = useLesson((state) => state.reason);
  const seenUs = usePlayhead((state) => state.seenUs);
  const isRevealed = useLesson((state) => isExplained(state, seenUs));
  const isChanged = useRun((state) => state.info?.questionWrittenFor !== undefined);
  const isUngraded = useLesson((state) => state.isUngraded && answer !== "skipped") || isChanged;
  const isGraded = isRevealed && !isUngraded;
  const correct = isGraded ? predict.answer - 1 : -1;
  const uniqueKey = createUniqueKeys();
  return (
    <section className="predict" aria-label="Your prediction">
      <h2>{predict.question}</h2>
      <ul>
        {predict.choices.map((text, index) => (
          <li key={uniqueKey(text)} className={index === answer ? "chosen" : ""}>
            <span className="choice-mark">
              {index === correct ? <CheckIcon /> : isGraded && index === answer && <XIcon />}
            </span>
            <span>
              {text}
              {index === correct && <span className="visually-hidden"> (correct)</span>}
              {index === answer && (
                <span className="quiet"> (you said this{reason === "" ? "" : `: ${reason}`})</span>
              )}
            </span>
          </li>
        ))}
      </ul>
      {isUngraded && <p className="quiet">Not graded: this question was written for other settings.</p>}
      {isRevealed ? (
        <>
          {isGraded && predict.explanation !== undefined && <p className="read">{predict.explanation}</p>}
          <a className="textual second" href="#/answers">
            Your answers
          </a>
        </>
      ) : (
        <p>
          Now watch the run.{" "}
          <button
            type="button"
            className="textual second"
            onClick={() => useLesson.setState({ isRevealedEarly: true })}
          >
            Explain it now
          </button>
        </p>
      )}
    </section>
  );
}

/**
 * Lists the most recent notable events up to the playhead, such as faults and leader changes. Shown until playback
 * reaches the point where the lesson asks the user to predict the outcome.
 */
function RecentKeyEvents(): ReactNode {
  const data = useRun((state) => state.data);
  useRun((state) => state.version);
  const kinds = data === undefined ? [] : narratedKinds(data.keyEvents);
  usePlayhead((state) => data?.keyEvents.countUntil(state.event, kinds));
  const lines = data === undefined ? [] : recentKeyEvents(data.keyEvents, playheadNow().event, kinds);
  const uniqueKey = createUniqueKeys();
  return (
    <ol className="so-far" aria-label="So far">
      {lines.map(({ event, timeUs, text }) => (
        <li key={uniqueKey(`${event} ${text}`)}>
          <button type="button" onClick={() => goToEvent(event)}>
            <span>{formatSeconds(timeUs)}</span>
            <span>{text}</span>
          </button>
        </li>
      ))}
    </ol>
  );
}
