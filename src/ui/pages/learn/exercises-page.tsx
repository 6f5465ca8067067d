import type { ReactNode } from "react";
import { runHash } from "../../shared/navigation/route.ts";
import { ExerciseList } from "../../views/exercises/exercise-list.tsx";
import { knownBad } from "../../views/scenario-list/entries.ts";
import { SitePage, SiteSection } from "../../views/site/site-page.tsx";
import "./learn.css";

/** Lists protocols with a seeded bug as exercises. The bugs are named only on request. */
export function ExercisesPage(): ReactNode {
  return (
    <SitePage
      place="learn"
      title="Exercises"
      lead="Each program breaks one rule of its protocol. Inject faults to expose the bug, then identify the rule."
    >
      <SiteSection
        title="Find the bug"
        actions={
          <a className="site-link" href="#/answers">
            Your answers
          </a>
        }
      >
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
