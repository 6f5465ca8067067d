import type { Prediction } from "../../shared/catalog/scenarios.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";

/** The fields of a question that are needed to tally its answers. */
export type Question = Pick<Prediction, "question" | "choices" | "answer">;

/** A prediction that the user submitted in a lesson. */
export interface GivenAnswer {
  /**
   * Identifies the lesson. For a lesson in the built-in gallery, this is its name. Any other lesson has no gallery
   * name, so this is the scenario's title, and `question` is set.
   */
  readonly lesson: string;
  /**
   * The question that was answered. Set only if it is not from the built-in gallery, because the teacher's page cannot
   * look up such a question by lesson name.
   */
  readonly question?: Question;
  /** Index of the choice, starting at 1. */
  readonly choice: number;
  readonly reason: string;
  /** The class code of the link through which the answer was given. */
  readonly group?: string | undefined;
}

/** A student's submission. It stays in this browser until the student exports it. */
export interface Answers {
  /** Random ID, generated once, so that a resubmission replaces the previous one. */
  readonly id: string;
  readonly student: string;
  /** The class code that the student typed. It applies to the answers that have none of their own. */
  readonly group: string;
  readonly given: readonly GivenAnswer[];
}

export const useAnswers = createPersistedStore<Answers>("lightcone-answers", {
  id: crypto.getRandomValues(new Uint32Array(1))[0]!.toString(36),
  student: "",
  group: "",
  given: [],
});

export const setAnswers = (change: Partial<Answers>): void => useAnswers.setState(change);

/**
 * Records an answer. Only the first answer to a question counts, because any later answer is given after the student
 * has seen the explanation.
 */
export function recordAnswer(answer: GivenAnswer): void {
  const { given } = useAnswers.getState();
  if (given.every((other) => questionKey(other) !== questionKey(answer)))
    setAnswers({ given: [...given, answer] });
}

/** Returns a key that is equal for answers to the same question. */
export function questionKey({ lesson, question }: Pick<GivenAnswer, "lesson" | "question">): string {
  return JSON.stringify([lesson, question?.question, question?.choices, question?.answer]);
}
