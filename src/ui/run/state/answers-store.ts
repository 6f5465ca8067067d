import type { Prediction } from "../../shared/catalog/scenarios.ts";
import { createKept } from "../../shared/components/create-kept.ts";

/** The part of a question that is needed to count its answers. */
export type Question = Pick<Prediction, "question" | "choices" | "answer">;

/** A prediction that was committed in a lesson. */
export interface GivenAnswer {
  /** The name of a gallery lesson, or the title of the scenario if `question` is present. */
  readonly lesson: string;
  /** A question from outside the gallery, which the page that counts the answers cannot look up. */
  readonly question?: Question;
  /** Counted from 1. */
  readonly choice: number;
  readonly reason: string;
}

/** What a student hands in; it stays in this browser until then. */
export interface Answers {
  /** Drawn once, so that answers handed in again replace the former ones. */
  readonly id: string;
  readonly student: string;
  /** The code of the class that the answers are for. */
  readonly group: string;
  readonly given: readonly GivenAnswer[];
}

export const useAnswers = createKept<Answers>("lightcone-answers", {
  id: crypto.getRandomValues(new Uint32Array(1))[0]!.toString(36),
  student: "",
  group: "",
  given: [],
});

export const setAnswers = (change: Partial<Answers>): void => useAnswers.setState(change);

/** The first answer to a question counts: later ones know the explanation. */
export function keepAnswer(answer: GivenAnswer): void {
  const { given } = useAnswers.getState();
  if (given.every((other) => questionKey(other) !== questionKey(answer)))
    setAnswers({ given: [...given, answer] });
}

/** Returns a key that is equal for answers to the same question. */
export function questionKey({ lesson, question }: Pick<GivenAnswer, "lesson" | "question">): string {
  return JSON.stringify([lesson, question?.question, question?.choices, question?.answer]);
}
