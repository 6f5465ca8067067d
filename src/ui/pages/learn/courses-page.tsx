import type { ReactNode } from "react";
import { courses } from "virtual:gallery-details";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { useCompletedLessons, useSavedCourses } from "../../views/courses/course-storage.ts";
import { findCourse, START_COURSE, stepOf, type Course } from "../../views/courses/courses.ts";
import { compareScenarios, entryOf } from "../../views/scenario-list/entries.ts";
import { SitePage, SiteSection } from "../../views/site/site-page.tsx";
import { CourseProgress, CourseSection } from "../courses/course-section.tsx";
import { NotFoundPage } from "../not-found/not-found-page.tsx";
import { DoneMark, Thumbnail } from "./cards.tsx";

/** Lists all lessons by course or, if `name` is given, the lessons of one course with their key figures. */
export function CoursesPage({ name }: { readonly name: string }): ReactNode {
  if (name === "") return <AllCourses />;
  const course = findCourse(name);
  return course === undefined ? (
    <NotFoundPage what={`There is no course "${name}"`} />
  ) : (
    <Lessons course={course} />
  );
}

function AllCourses(): ReactNode {
  const saved = useSavedCourses((state) => state.courses);
  const topics = courses
    .filter((course) => course !== START_COURSE)
    .toSorted((a, b) => compareScenarios(a.steps[0]!.lesson, b.steps[0]!.lesson));
  return (
    <SitePage
      place="learn"
      title="All courses"
      lead="Each lesson asks for a prediction, runs a simulation, and explains the result."
    >
      {[...saved, ...(START_COURSE === undefined ? [] : [START_COURSE]), ...topics].map((course) => (
        <CourseSection key={course.name} course={course} />
      ))}
    </SitePage>
  );
}

function Lessons({ course }: { readonly course: Course }): ReactNode {
  const completed = useCompletedLessons((state) => state.names);
  return (
    <SitePage place="learn" title={course.title} lead={course.description ?? ""}>
      <SiteSection
        title="Lessons"
        actions={<CourseProgress course={course} />}
        links={{ Handout: `#/handout/${course.name}`, "All courses": "#/courses" }}
      >
        <ol className="site-cards">
          {course.steps.map((step, index) => {
            const link = stepOf(course, step);
            const scenario = findScenario(step.lesson);
            return (
              link !== undefined && (
                <li key={step.lesson} className="learn-card">
                  <a href={link.href}>
                    <Thumbnail name={step.lesson} />
                    <b>
                      {index + 1}. {link.title}
                      {completed.includes(step.lesson) && <DoneMark />}
                    </b>
                  </a>
                  <p className="second">{scenario && entryOf(scenario).summary}</p>
                </li>
              )
            );
          })}
        </ol>
      </SiteSection>
    </SitePage>
  );
}
