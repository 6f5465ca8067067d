import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import type { Course } from "../../views/courses/courses.ts";

export const EMPTY_COURSE: Omit<Course, "name"> = { title: "My course", steps: [] };

/** The course that the user edited last, so that it survives navigation and a reload. */
export const useCourseDraft = createPersistedStore("lightcone-course-draft", { course: EMPTY_COURSE });
