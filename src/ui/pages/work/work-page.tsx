import type { ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import { useAnswers } from "../../run/state/answers-store.ts";
import { SiteCard, SitePage, SiteSection } from "../../views/site/site-page.tsx";
import { useClass } from "../answers/class-store.ts";
import { OwnCourses } from "../courses/own-courses.tsx";
import { SavedRunsSection } from "./saved-runs-section.tsx";

/** Lists everything that this browser has stored for the user. */
export function WorkPage(): ReactNode {
  const answerCount = useAnswers((state) => state.given.length);
  const studentCount = useClass((state) => state.all.length);
  return (
    <SitePage
      title="My work"
      lead="Stored in this browser only. Download what you want to keep or move to another device."
    >
      <SavedRunsSection />
      <OwnCourses />
      <SiteSection title="Answers">
        <ul className="site-cards">
          <SiteCard
            title="Your answers"
            description={`${pluralize(answerCount, "question")} answered`}
            href="#/answers"
          />
          <SiteCard
            title="Class answers"
            description={`Collected from ${pluralize(studentCount, "student")}`}
            href="#/class"
          />
        </ul>
      </SiteSection>
    </SitePage>
  );
}
