import { useId, type ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";
import type { Prediction } from "../../shared/catalog/scenarios.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { formatWordList } from "../../shared/format/list.ts";
import { keepUnits } from "../../shared/format/time.ts";
import { orderChoices } from "./choice-order.ts";
import "./question.css";

interface Props {
  readonly item: Pick<Prediction, "question" | "choices" | "answer">;
  /** The zero-based index of the user's choice in the question's file. */
  readonly choice: number | "skipped" | undefined;
}

interface ChoicesProps extends Props {
  readonly onChoose: (choice: number) => void;
  readonly disabled?: boolean;
  readonly prefix?: string;
  readonly children?: ReactNode;
}

/** Asks a multiple-choice question within a form. */
export function Choices({ item, choice, onChoose, disabled, prefix, children }: ChoicesProps): ReactNode {
  const name = useId();
  return (
    <fieldset disabled={disabled}>
      <legend>
        {prefix}
        {keepUnits(item.question)}
      </legend>
      {orderChoices(item).map(({ index, text }) => (
        <label key={index} className="choice">
          <input
            type="radio"
            name={name}
            required
            checked={choice === index}
            onChange={() => onChoose(index)}
          />
          {text}
        </label>
      ))}
      {children}
    </fieldset>
  );
}

/** Grades the user's choice, and states the correct answer unless that was the choice. */
export function Grade({ item: { choices, answer }, choice }: Props): ReactNode {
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

/** States which checks the open run violates. */
export function Violations(): ReactNode {
  const checks = useRun((state) => state.report?.checks);
  if (checks === undefined) return "Computing the run…";
  const names = checks.filter(({ verdict }) => verdict === "invalid").map(({ name }) => name);
  return names.length > 0
    ? `This run violates ${formatWordList(names)}.`
    : "No check is violated in this run.";
}
