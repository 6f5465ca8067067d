import { csvFormatRow } from "d3-dsv";
import { details } from "virtual:gallery-details";
import { hashValue } from "../../../base/index.ts";
import { questionKey, type Answers, type GivenAnswer, type Question } from "../../run/state/answers-store.ts";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { findExercise } from "../../views/exercises/exercise.ts";
import { exerciseHash } from "../../views/common/exercise-state.ts";
import { runHash } from "../../shared/navigation/route.ts";

const COLUMNS = ["class", "student", "lesson", "question", "answer", "right", "reason"] as const;

type Row = Readonly<Record<(typeof COLUMNS)[number], string>>;

/** Returns one human-readable row per answer. */
function rowsOf(all: readonly Answers[]): Row[] {
  const titleOf = versionedTitles(all);
  return all.flatMap(({ student, group, given }) =>
    given.map((answer) => {
      const { question, choice } = resolveAnswer(answer);
      return {
        class: answer.group ?? group,
        student,
        lesson: titleOf(answer),
        question: question?.question ?? "",
        answer: choice,
        right: question === undefined ? "" : question.answer === answer.choice ? "yes" : "no",
        reason: answer.reason,
      };
    }),
  );
}

/** Returns a function that names an answer's lesson, with its version if several in `all` have the same title. */
export function versionedTitles(all: readonly Answers[]): (answer: GivenAnswer) => string {
  const distinct = new Map(all.flatMap(({ given }) => given).map((one) => [questionKey(one), one]));
  const titles = Array.from(distinct.values(), (one) => resolveAnswer(one).title);
  return (answer) => {
    const { title } = resolveAnswer(answer);
    if (titles.indexOf(title) === titles.lastIndexOf(title)) return title;
    const version = answer.question && `version ${hashValue(questionKey(answer)).slice(0, 4)}`;
    return `${title} (${version ?? "built-in"})`;
  };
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

/** An answer with its display text. `question` is undefined if this build does not include the lesson. */
interface ResolvedAnswer {
  readonly title: string;
  /** The URL fragment of the lesson; undefined if the question is not in the gallery. */
  readonly hash: string | undefined;
  readonly question: Question | undefined;
  readonly choice: string;
}

export function resolveAnswer({ lesson, choice, question: customQuestion }: GivenAnswer): ResolvedAnswer {
  // An answer to a user-written lesson includes a copy of the question (`customQuestion`), and its `lesson` is only a
  // display title. Skip the lookups in that case, because the title could match the name of an unrelated built-in
  // lesson.
  const exercise = customQuestion === undefined ? findExercise(lesson.replace(/^mistake\//, "")) : undefined;
  const scenario = customQuestion === undefined ? findScenario(lesson) : undefined;
  const question = customQuestion ?? exercise?.question ?? details[lesson]?.predict;
  return {
    title: exercise?.title ?? scenario?.title ?? lesson,
    hash:
      exercise === undefined
        ? scenario && runHash({ name: lesson, workspace: "lesson" })
        : exerciseHash(exercise.name),
    question,
    choice: question?.choices[choice - 1] ?? `answer ${choice}`,
  };
}
