import { CheckIcon } from "lucide-react";
import type { ReactNode } from "react";
import { useCompletedLessons } from "../courses/course-storage.ts";
import { exercises } from "./exercise.ts";
import { exerciseHash, exerciseStorageKey } from "../common/exercise-state.ts";
import "./exercises.css";

/** Lists the exercises by protocol and number, with a check mark for solved ones. */
export function ExerciseList(): ReactNode {
  const solved = useCompletedLessons((state) => state.names);
  return (
    <ul className="exercises site-cards">
      {exercises.map(([protocol, group]) => (
        <li key={protocol} className="actions">
          <span>{protocol}</span>
          {group.map(({ name, title }, index) => {
            const isSolved = solved.includes(exerciseStorageKey(name));
            return (
              <a
                key={name}
                className="button outline"
                href={exerciseHash(name)}
                aria-label={isSolved ? `${title} (found)` : title}
              >
                {isSolved ? <CheckIcon /> : index + 1}
              </a>
            );
          })}
        </li>
      ))}
    </ul>
  );
}
