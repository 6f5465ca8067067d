import { CheckIcon } from "lucide-react";
import type { ReactNode } from "react";
import { quizOf, stepOf, type Course } from "../../views/courses/courses.ts";
import { useCompletedLessons } from "../../views/courses/course-storage.ts";
import { SiteSection } from "../../views/site/site-page.tsx";
import "./course-page.css";

/** Lists the lessons of a course, with a link to the first one that the user has not completed. */
export function CourseSection({ course }: { readonly course: Course }): ReactNode {
  const completed = useCompletedLessons((state) => state.names);
  const { name, title, description, steps } = course;
  const quiz = quizOf(course);
  return (
    <SiteSection
      title={title}
      description={description}
      actions={
        <>
          <CourseProgress course={course} />
          {quiz !== undefined && (
            <a className="site-link" href={quiz.href}>
              Quiz
            </a>
          )}
          <a className="site-link" href={`#/courses/${name}`} aria-label={`Overview of ${title}`}>
            Overview
          </a>
        </>
      }
    >
      <ol className="course-lessons">
        {steps.map((step, index) => {
          const link = stepOf(course, step);
          const isRead = completed.includes(step.lesson);
          return (
            <li key={step.lesson}>
              <a href={link?.href} className={link ? undefined : "quiet"}>
                <span className="course-number second">
                  {isRead ? <CheckIcon /> : index + 1}
                  {isRead && <span className="visually-hidden">Read: </span>}
                </span>
                {link?.title ?? `There is no lesson “${step.lesson}”`}
              </a>
            </li>
          );
        })}
      </ol>
    </SiteSection>
  );
}

/** Links to the first lesson of a course that the user has not completed. */
export function CourseProgress({ course }: { readonly course: Course }): ReactNode {
  const completed = useCompletedLessons((state) => state.names);
  const { steps } = course;
  const index = steps.findIndex(
    (step) => stepOf(course, step) !== undefined && !completed.includes(step.lesson),
  );
  const link = stepOf(course, steps[Math.max(0, index)]!);
  if (link === undefined) return null;
  return (
    <a className="site-link" href={link.href}>
      {index < 0
        ? "Completed. Start again"
        : `${index === 0 ? "Start" : "Continue"} with lesson ${index + 1} of ${steps.length}`}
    </a>
  );
}
