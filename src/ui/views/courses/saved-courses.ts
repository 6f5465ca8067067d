import type { Course } from "virtual:gallery-details";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";

/** Courses that the user has created or opened, newest first. */
export const useSavedCourses = createPersistedStore<{ readonly paths: readonly Course[] }>(
  "lightcone-paths",
  {
    paths: [],
  },
);

export const savedCourses = (): readonly Course[] => useSavedCourses.getState().paths;

export function saveCourse(path: Course): void {
  useSavedCourses.setState({ paths: [path, ...savedCourses().filter(({ name }) => name !== path.name)] });
}

export function deleteCourse(name: string): void {
  useSavedCourses.setState({ paths: savedCourses().filter((path) => path.name !== name) });
}
