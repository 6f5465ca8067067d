import type { ReactNode } from "react";
import type { Prediction } from "../../shared/catalog/scenarios.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import "./question.css";

export interface AnswerProps {
  readonly item: Pick<Prediction, "question" | "choices" | "answer">;
  /** The zero-based index of the user's choice in the question's file. */
  readonly choice: number | "skipped" | undefined;
}

/** Grades the user's choice, and states the correct answer unless that was the choice. */
export function Grade({ item: { choices, answer }, choice }: AnswerProps): ReactNode {
  const isCorrect = choice === answer - 1;
  return (
    <div className="grade">
      {typeof choice === "number" && (
        <VerdictMark
          verdict={isCorrect ? "valid" : "invalid"}
          label={`${isCorrect ? "Correct" : "Incorrect"}: ${choices[choice]}`}
        />
      )}
      {!isCorrect && (
        <p>
          <b>Answer:</b> {choices[answer - 1]}
        </p>
      )}
    </div>
  );
}
