import type { Course } from "virtual:gallery-details";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { migrateCompletedLessons, migrateSavedCourses } from "../../../scenario/migrate/v1-web-app.ts";

/** Names of the lessons that the user has completed. */
export const useCompletedLessons = createPersistedStore<{ readonly names: readonly string[] }>(
  "lightcone-read",
  { names: [] },
  migrateCompletedLessons,
);

export function markLessonCompleted(name: string): void {
  const { names } = useCompletedLessons.getState();
  if (!names.includes(name)) useCompletedLessons.setState({ names: [...names, name] });
}

/** The lesson that the user opened most recently. Both fields are empty on the first visit. */
export const useLastLesson = createPersistedStore("lightcone-last-lesson", { title: "", href: "" });

/** Courses that the user has created or opened, newest first. */
export const useSavedCourses = createPersistedStore<{ readonly courses: readonly Course[] }>(
  "lightcone-paths",
  { courses: [] },
  migrateSavedCourses,
);

export const EMPTY_COURSE: Omit<Course, "name"> = { title: "My course", steps: [] };

/** The course that the user edited last, and the link and title of a lesson that has yet to be added. */
export const useCourseDraft = createPersistedStore("lightcone-course-draft", {
  course: EMPTY_COURSE,
  link: "",
  title: "",
});

export const savedCourses = (): readonly Course[] => useSavedCourses.getState().courses;

/** Puts a course first in the list. A saved course of that name is kept, because its lessons may be newer. */
export function saveCourse(course: Course): void {
  const known = savedCourses().find(({ name }) => name === course.name);
  useSavedCourses.setState({ courses: [known ?? course, ...savedCourses().filter((one) => one !== known)] });
}

/** Replaces earlier versions of a lesson, given by their URL fragments, in all of the user's courses. */
export function replaceLesson(earlier: readonly (string | undefined)[], lesson: string, title: string): void {
  const update = <T extends Pick<Course, "steps">>(course: T): T => ({
    ...course,
    steps: course.steps.map((step) =>
      step.lesson !== lesson && earlier.includes(step.lesson) ? { ...step, lesson, title } : step,
    ),
  });
  useSavedCourses.setState({ courses: savedCourses().map(update) });
  useCourseDraft.setState(({ course }) => ({ course: update(course) }));
}
