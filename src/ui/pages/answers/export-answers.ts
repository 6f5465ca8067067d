import { csvFormatRow } from "d3-dsv";
import type { Answers } from "../../run/state/answers-store.ts";
import { resolveAnswer } from "./resolve-answer.ts";

const COLUMNS = ["class", "student", "lesson", "question", "answer", "right", "reason"] as const;

type Row = Readonly<Record<(typeof COLUMNS)[number], string>>;

/** Returns one human-readable row per answer. */
function rowsOf(all: readonly Answers[]): Row[] {
  return all.flatMap(({ student, group, given }) =>
    given.map((answer) => {
      const { title, question, choice, isRight } = resolveAnswer(answer);
      return {
        class: group,
        student,
        lesson: title,
        question: question?.question ?? "",
        answer: choice,
        right: question === undefined ? "" : isRight ? "yes" : "no",
        reason: answer.reason,
      };
    }),
  );
}

export function toCsv(all: readonly Answers[]): string {
  const lines = rowsOf(all).map((row) => csvFormatRow(COLUMNS.map((column) => escapeFormula(row[column]))));
  return `${[csvFormatRow(COLUMNS), ...lines].join("\r\n")}\r\n`;
}

export function toJson(all: readonly Answers[]): string {
  return `${JSON.stringify(rowsOf(all), undefined, 2)}\n`;
}

/** Escapes values that a spreadsheet would evaluate as formulas. */
function escapeFormula(value: string): string {
  return /^[=+@-]/.test(value) ? `'${value}` : value;
}
