import { details } from "virtual:gallery-details";
import { findScenario } from "../gallery/scenarios.ts";
import { findExercise } from "../mistakes/exercise.ts";
import { exerciseHash } from "../mistakes/sealed.ts";
import { runHash } from "../route/route.ts";
import type { GivenAnswer, Question } from "./answers-store.ts";

/** An answer in words. The question is undefined where this page has no such lesson. */
export interface AnswerInWords {
  readonly title: string;
  /** The way to the question. */
  readonly hash: string;
  readonly question: Question | undefined;
  readonly choice: string;
  readonly isRight: boolean;
}

export function inWords({ lesson, choice, question: own }: GivenAnswer): AnswerInWords {
  const exercise = findExercise(lesson.replace(/^mistake\//, ""));
  const question = own ?? exercise?.question ?? details[lesson]?.predict;
  return {
    title: exercise?.title ?? findScenario(lesson)?.title ?? lesson,
    hash:
      exercise !== undefined
        ? exerciseHash(exercise.name)
        : findScenario(lesson) === undefined
          ? "#/gallery"
          : runHash({ name: lesson }),
    question,
    choice: question?.choices[choice - 1] ?? `answer ${choice}`,
    isRight: question?.answer === choice,
  };
}
