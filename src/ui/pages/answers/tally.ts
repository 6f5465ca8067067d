import { questionKey, type Answers, type Question } from "../../run/state/answers-store.ts";

/** A class's answers to one lesson's question. */
export interface Tally {
  readonly lesson: string;
  readonly question?: Question;
  /** Number of students per choice, indexed from 0. */
  readonly counts: readonly number[];
  readonly reasons: readonly { readonly choice: number; readonly reason: string }[];
}

/** Returns one tally per question, in order of first appearance. */
export function tallyAnswers(all: readonly Answers[]): readonly Tally[] {
  const answers = all.flatMap(({ given }) => given);
  return [...new Set(answers.map(questionKey))].map((key) => {
    const given = answers.filter((answer) => questionKey(answer) === key);
    const { lesson, question } = given[0]!;
    const maxChoice = Math.max(...given.map(({ choice }) => choice));
    return {
      lesson,
      ...(question && { question }),
      counts: Array.from(
        { length: maxChoice },
        (_, index) => given.filter(({ choice }) => choice === index + 1).length,
      ),
      reasons: given.filter(({ reason }) => reason !== ""),
    };
  });
}
