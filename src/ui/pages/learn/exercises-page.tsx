import type { ReactNode } from "react";
import { runHash } from "../../shared/navigation/route.ts";
import { knownBad } from "../../views/scenario-list/entries.ts";
import { SitePage, SiteSection } from "../../views/site/site-page.tsx";
import { CheckIcon } from "lucide-react";
import { useCompletedLessons } from "../../views/courses/course-storage.ts";
import { exercises } from "../../views/exercises/exercise.ts";
import { exerciseHash, exerciseStorageKey } from "../../views/common/exercise-state.ts";
import "./learn.css";
import "../../views/exercises/exercises.css";

/** Lists protocols with a seeded bug as exercises. The bugs are named only on request. */
export function ExercisesPage(): ReactNode {
  return (
    <SitePage
      place="learn"
      title="Exercises"
      lead="Each program breaks one rule of its protocol. Inject faults to expose the bug, then identify the rule."
    >
      <SiteSection title="Find the bug" links={{ "Your answers": "#/answers" }}>
        <ExerciseList />
        <details>
          <summary>The bugs by name, each with a schedule that exposes it</summary>
          <ul className="link-list site-cards">
            {knownBad.map(({ name, title = name }) => (
              <li key={name}>
                <a href={runHash({ name })}>
                  {title.replace(/^Known bad: /, "").replace(/^./, (letter) => letter.toUpperCase())}
                </a>
              </li>
            ))}
          </ul>
        </details>
      </SiteSection>
    </SitePage>
  );
}

/** Lists the exercises by protocol and number, with a check mark for solved ones. */
function ExerciseList(): ReactNode {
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
