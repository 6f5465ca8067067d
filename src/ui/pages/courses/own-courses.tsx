import type { ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { setWithUndo } from "../../shared/notice/notice-store.ts";
import { TextButton } from "../../shared/components/controls.tsx";
import { courseHash } from "../../views/courses/course-file.ts";
import { savedCourses, useCourseDraft, useSavedCourses } from "../../views/courses/course-storage.ts";
import type { Course } from "../../views/courses/courses.ts";
import { SiteCard, SiteSection } from "../../views/site/site-page.tsx";
import "./course-page.css";

/** Lists the courses that the user created or imported. Hidden if there are none. */
export function OwnCourses(): ReactNode {
  const courses = useSavedCourses((state) => state.courses);
  const draft = useCourseDraft((state) => state.course);
  if (courses.length === 0 && draft.steps.length === 0) return null;
  return (
    <SiteSection title="Your courses">
      <ul className="site-cards">
        {draft.steps.length > 0 && (
          <SiteCard
            title={`${draft.title} (draft)`}
            description={pluralize(draft.steps.length, "lesson")}
            href="#/course"
          />
        )}
        {courses.map((course) => (
          <SiteCard
            key={course.name}
            title={course.title}
            description={pluralize(course.steps.length, "lesson")}
            href={`#/courses/${course.name}`}
          >
            <div className="actions">
              <TextButton
                aria-label={`Edit ${course.title}`}
                onClick={() => void courseHash(course).then((hash) => goTo(`${hash}?edit`))}
              >
                Edit
              </TextButton>
              <TextButton aria-label={`Remove ${course.title}`} onClick={() => remove(course)}>
                Remove
              </TextButton>
            </div>
          </SiteCard>
        ))}
      </ul>
    </SiteSection>
  );
}

function remove(course: Course): void {
  const courses = savedCourses().filter(({ name }) => name !== course.name);
  setWithUndo(useSavedCourses, { courses }, `Removed “${course.title}”.`);
}
