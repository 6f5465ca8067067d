import { details } from "virtual:gallery-details";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { findExercise } from "../../views/exercises/exercise.ts";
import { exerciseHash } from "../../views/common/exercise-state.ts";
import { runHash } from "../../shared/navigation/route.ts";
import type { GivenAnswer, Question } from "../../run/state/answers-store.ts";

/** An answer with its display text. `question` is undefined if this build does not include the lesson. */
export interface ResolvedAnswer {
  readonly title: string;
  /** The URL fragment of the lesson; undefined if the question is not in the gallery. */
  readonly hash: string | undefined;
  readonly question: Question | undefined;
  readonly choice: string;
  readonly isRight: boolean;
}

export function resolveAnswer({ lesson, choice, question: customQuestion }: GivenAnswer): ResolvedAnswer {
  // An answer that carries its own question does not belong to a built-in lesson. Its `lesson` is then only a title and
  // must not be looked up, even if a built-in lesson has that name.
  const exercise = customQuestion === undefined ? findExercise(lesson.replace(/^mistake\//, "")) : undefined;
  const scenario = customQuestion === undefined ? findScenario(lesson) : undefined;
  const question = customQuestion ?? exercise?.question ?? details[lesson]?.predict;
  return {
    title: exercise?.title ?? scenario?.title ?? lesson,
    hash: exercise === undefined ? scenario && runHash({ name: lesson }) : exerciseHash(exercise.name),
    question,
    choice: question?.choices[choice - 1] ?? `answer ${choice}`,
    isRight: question?.answer === choice,
  };
}
