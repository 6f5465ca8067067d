import type { ReactNode } from "react";
import { concepts } from "virtual:concepts";
import { courses, details } from "virtual:gallery-details";
import { useCompletedLessons } from "../../views/courses/course-storage.ts";
import { SiteCard, SitePage, SiteSection } from "../../views/site/site-page.tsx";
import { CourseCard, DoneMark } from "./cards.tsx";
import { findCourse, stepOf } from "../../views/courses/courses.ts";

const FEATURED_COURSES = ["start-here", "system-design", "consensus", "overload"];
const FEATURED_PAIRS = 4;

/** Shows the main courses and the catalog of concepts. */
export function LearnPage(): ReactNode {
  const completed = useCompletedLessons((state) => state.names);
  return (
    <SitePage place="learn" title="Learn">
      <SiteSection title="Courses" links={{ [`All ${courses.length} courses`]: "#/courses" }}>
        <ul className="site-cards learn-courses">
          {FEATURED_COURSES.map((name) => (
            <CourseCard key={name} name={name} />
          ))}
        </ul>
      </SiteSection>
      <Pairs />
      <SiteSection title="Concepts" links={{ Exercises: "#/exercises", Glossary: "#/glossary" }}>
        <ul className="site-cards">
          {[...new Set(concepts.map(({ area }) => area))].map((area) => (
            <li key={area} className="site-card stack">
              <h3>{area}</h3>
              <ul className="link-list">
                {concepts
                  .filter((concept) => concept.area === area)
                  .map(({ name, title, lessons }) => (
                    <li key={name}>
                      <a href={`#/learn/${name}`}>
                        {title}
                        {lessons.every((lesson) => completed.includes(lesson)) && <DoneMark />}
                      </a>
                    </li>
                  ))}
              </ul>
            </li>
          ))}
        </ul>
      </SiteSection>
    </SitePage>
  );
}

/** Lists the first lessons that compare two systems, each under the term that it teaches. */
function Pairs(): ReactNode {
  const course = findCourse("pairs")!;
  return (
    <SiteSection
      title={course.title}
      links={{ [`All ${course.steps.length} comparisons`]: "#/courses/pairs" }}
    >
      <ul className="site-cards">
        {course.steps.slice(0, FEATURED_PAIRS).map((step) => {
          const { title, href } = stepOf(course, step)!;
          const { keywords: [term = title] = [], summary = "" } = details[step.lesson]!;
          const heading = term[0]!.toUpperCase() + term.slice(1);
          return <SiteCard key={href} title={heading} description={summary} href={href} />;
        })}
      </ul>
    </SiteSection>
  );
}
