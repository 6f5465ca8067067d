import type { Course } from "virtual:gallery-details";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { migrateSavedCourses } from "../../../scenario/migrate/v1-web-app.ts";

/** Courses that the user has created or opened, newest first. */
export const useSavedCourses = createPersistedStore<{ readonly courses: readonly Course[] }>(
  "lightcone-paths",
  { courses: [] },
  migrateSavedCourses,
);

export const savedCourses = (): readonly Course[] => useSavedCourses.getState().courses;

export function saveCourse(course: Course): void {
  useSavedCourses.setState({
    courses: [course, ...savedCourses().filter(({ name }) => name !== course.name)],
  });
}

export function deleteCourse(name: string): void {
  useSavedCourses.setState({ courses: savedCourses().filter((course) => course.name !== name) });
}
