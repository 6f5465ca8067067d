import type { ReactNode } from "react";
import { hashValue } from "../../../base/index.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { commitPrediction, isExplained, useLesson } from "../../run/state/lesson-store.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { keepUnits } from "../../shared/format/time.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { Form, TextButton, TextInput } from "../../shared/components/controls.tsx";
import { saveLessonAnswer } from "../common/save-answer.ts";
import { Choices } from "../common/question.tsx";
import { Grade } from "../common/grade.tsx";
import { goToStep } from "./steps.ts";

/** The form's ID, for the submit button in the lesson's footer. */
export const PREDICTION_FORM = "prediction";

/** Predictions that are not submitted yet, by question. */
const useDrafts = createPersistedStore<Record<string, { choice?: number; reason?: string } | undefined>>(
  "lightcone-prediction-drafts",
  {},
);

function draftKey(): string {
  const { predict } = useLesson.getState();
  return hashValue(JSON.stringify([predict?.question, predict?.choices]));
}

/** Commits the selected choice and continues. Without a choice, skips the question, as after a show of hands. */
export function submitPrediction(draft = useDrafts.getState()[draftKey()]): void {
  const { choice = "skipped", reason = "" } = draft ?? {};
  useDrafts.setState({ [draftKey()]: undefined });
  commitPrediction(choice, reason.trim());
  void saveLessonAnswer(choice, reason.trim());
  goToStep("watch");
}

/** Asks for a choice and a reason. Once they are committed, shows them read-only. */
export function PredictionForm(): ReactNode {
  const predict = useLesson((state) => state.predict);
  const draft = useDrafts()[draftKey()];
  const choice = useLesson((state) => state.answer) ?? draft?.choice;
  const reason = useLesson((state) => (state.answer === undefined ? (draft?.reason ?? "") : state.reason));
  const isCommitted = useLesson((state) => state.answer !== undefined);
  // In a lecture, the audience gives its reasons aloud.
  const asksReason = !useTheme((state) => state.isProjector);
  if (predict === undefined) return null;
  return (
    <Form id={PREDICTION_FORM} className="predict" onSubmit={() => submitPrediction()} tabIndex={-1}>
      <Choices
        item={predict}
        choice={choice}
        disabled={isCommitted}
        onChoose={(index) => useDrafts.setState({ [draftKey()]: { ...draft, choice: index } })}
      >
        {asksReason && (
          <label className="reason">
            <span className="label">Because</span>
            <TextInput
              spellCheck
              required
              pattern=".*\S.*"
              value={reason}
              placeholder="Required: one line, in your own words"
              onChange={(value) => useDrafts.setState({ [draftKey()]: { ...draft, reason: value } })}
            />
          </label>
        )}
      </Choices>
      {!isCommitted && (
        <TextButton className="second" onClick={() => submitPrediction({})}>
          Skip the question
        </TextButton>
      )}
    </Form>
  );
}

/** Repeats the user's prediction, and grades it once the run has shown the answer. */
export function PredictionResult({ explains }: { readonly explains: boolean }): ReactNode {
  const predict = useLesson((state) => state.predict);
  const answer = useLesson((state) => state.answer);
  const seenUs = usePlayhead((state) => state.seenUs);
  const isRevealed = useLesson((state) => isExplained(state, seenUs));
  const isChanged = useRun((state) => state.info?.questionWrittenFor !== undefined);
  const isUngraded = useLesson((state) => state.isUngraded && answer !== "skipped") || isChanged;
  if (predict === undefined || answer === undefined || (answer === "skipped" && !explains)) return null;
  const chosen = answer === "skipped" ? undefined : predict.choices[answer];
  const isGraded = isRevealed && !isUngraded;
  return (
    <section className="lesson-note" aria-label="Your prediction">
      <h3 className="label">{chosen === undefined ? keepUnits(predict.question) : "Your prediction"}</h3>
      {isGraded ? <Grade item={predict} choice={answer} /> : <p>{chosen}</p>}
      {isUngraded && <p className="quiet">Not graded: this question was written for other settings.</p>}
      {isGraded && explains && <p className="second">{keepUnits(predict.explanation ?? "")}</p>}
    </section>
  );
}
