import { isRecord } from "../../base/index.ts";
import { migrateScenarioName } from "./v1-scenarios.ts";

/** Maps the old first segments of the web app's routes to their current names. */
const ROUTES: ReadonlyMap<string, string> = new Map([
  ["boundary", "threshold"],
  ["failures", "fuzz"],
  ["kept", "saved"],
  ["mistake", "exercise"],
  ["path", "course"],
]);

/** Maps the old names of query parameters to their current names. */
const PARAMETERS: ReadonlyMap<string, string> = new Map([
  ["keep", "constraint"],
  ["matter", "sensitivity"],
  ["path", "course"],
]);

/** Replaces the old names in a route of the web app, such as `boundary/overload/retry-storm?seed=1`. */
export function migrateRoute(route: string): string {
  return route
    .replace(/^[^/?]+/, (name) => ROUTES.get(name) ?? name)
    .replace(/(?<=^\w+\/)[^?]+/, migrateScenarioName)
    .replace(
      /([?&])(\w+)(?=[=&]|$)/g,
      (_, mark: string, name: string) => mark + (PARAMETERS.get(name) ?? name),
    );
}

/** Maps the old keys of course files to their current names. */
const COURSE_KEYS: ReadonlyMap<string, string> = new Map([
  ["lightcone-path", "lightcone-course"],
  ["says", "description"],
]);

/** Returns whether a text has the key that identifies a course file, under its old or its current name. */
export function isCourseFile(text: string): boolean {
  return /lightcone-(?:course|path)/.test(text);
}

/** Replaces the old keys of a parsed course, and the old names of its lessons. */
export function migrateCourse(data: unknown): unknown {
  if (!isRecord(data)) return data;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [
      COURSE_KEYS.get(key) ?? key,
      key === "steps" && Array.isArray(value) ? value.map(migrateStep) : value,
    ]),
  );
}

function migrateStep(step: unknown): unknown {
  if (!isRecord(step) || typeof step["lesson"] !== "string") return step;
  return { ...step, lesson: migrateScenarioName(step["lesson"]) };
}

/** Converts the courses in browser storage, which older versions listed under `paths`. */
export function migrateSavedCourses(stored: unknown): unknown {
  const courses = isRecord(stored) ? (stored["courses"] ?? stored["paths"]) : undefined;
  return Array.isArray(courses) ? { courses: courses.map(migrateCourse) } : stored;
}

/** Converts the names of the completed lessons in browser storage. */
export function migrateCompletedLessons(stored: unknown): unknown {
  const names = isRecord(stored) ? stored["names"] : undefined;
  return Array.isArray(names) ? { names: names.map((name) => migrateScenarioName(String(name))) } : stored;
}
