import { readFileSync } from "node:fs";
import { beforeEach, expect, test } from "vitest";
import {
  saveCourse,
  savedCourses,
  useSavedCourses,
} from "../../../../src/ui/views/courses/course-storage.ts";
import {
  parseCourseFile,
  unpackCourse,
  courseHash,
  serializeCourse,
} from "../../../../src/ui/views/courses/course-file.ts";
import { findCourse, findNextLesson, coursePositionOfUrl } from "../../../../src/ui/views/courses/courses.ts";
import {
  isCourseFile,
  migrateCompletedLessons,
  migrateSavedCourses,
} from "../../../../src/scenario/migrate/v1-web-app.ts";

beforeEach(() => {
  useSavedCourses.setState({ courses: [] });
});

const OWN = "#/x/mine";
const text = serializeCourse({
  title: "Mine",
  steps: [
    { lesson: OWN, title: "My lesson" },
    { lesson: "replication/split-brain", because: "It is next." },
  ],
});

test("round-trips a course through a file and a link, and parses a built-in course", async () => {
  const read = parseCourseFile(text);
  if (!read.ok) throw new Error(read.error);
  const hash = await courseHash(read.value);
  expect(await unpackCourse(hash.slice("#/course/".length))).toEqual(read);
  expect(parseCourseFile(readFileSync("courses/start-here.yaml", "utf8")).ok).toBe(true);
});

test("reads the old keys of a course file and of stored courses", () => {
  const steps = [{ lesson: "a/b" }];
  const old = "lightcone-path: 1\ntitle: Mine\nsays: About\nsteps: [{ lesson: a/b }]";
  expect(isCourseFile(old)).toBe(true);
  expect(parseCourseFile(old)).toMatchObject({ value: { title: "Mine", description: "About", steps } });
  const stored = { courses: [{ name: "own-1", description: "About", steps }] };
  expect(migrateSavedCourses({ paths: [{ name: "own-1", says: "About", steps }] })).toEqual(stored);
  expect(migrateSavedCourses(stored)).toEqual(stored);
});

test("converts the old names of lessons in a course and in browser storage", () => {
  const [old, current] = ["caches/flushed-cache", "caches/cold-cache"];
  const steps = [{ lesson: current, because: "Why" }];
  const file = `lightcone-path: 1\ntitle: Mine\nsteps: [{ lesson: ${old}, because: Why }]`;
  expect(parseCourseFile(file)).toMatchObject({ value: { steps } });
  expect(migrateSavedCourses({ paths: [{ steps: [{ lesson: old, because: "Why" }] }] })).toEqual({
    courses: [{ steps }],
  });
  expect(migrateCompletedLessons({ names: [old, "a/b"] })).toEqual({ names: [current, "a/b"] });
});

test("links a custom lesson to the next step of its course", () => {
  const read = parseCourseFile(text);
  if (!read.ok) throw new Error(read.error);
  expect(coursePositionOfUrl(OWN)).toBeUndefined();
  saveCourse(read.value);
  saveCourse(read.value);
  expect(savedCourses()).toHaveLength(1);
  expect(findCourse(read.value.name)?.title).toBe("Mine");
  expect(findNextLesson(OWN, coursePositionOfUrl(OWN))).toMatchObject({
    title: "Split brain",
    because: "It is next.",
  });
});

test.each([
  ["title: Mine", "lightcone-course"],
  ["lightcone-course: 1\ntitle: Mine\nsteps: []", "steps"],
  ["lightcone-course: 1\ntitle: Mine\nsteps: [{ lessen: a }]", "steps.0"],
  ["lightcone-course: 1\ntitle: [", "line 2"],
])("reports the location of an error in a course file: %s", (wrong, place) => {
  expect(parseCourseFile(wrong)).toMatchObject({
    ok: false,
    error: expect.stringContaining(place) as string,
  });
});

test("reports a truncated link", async () => {
  const read = parseCourseFile(text);
  if (!read.ok) throw new Error(read.error);
  const hash = await courseHash(read.value);
  expect(await unpackCourse(hash.slice("#/course/".length, -20))).toEqual({
    ok: false,
    error: "it is truncated or corrupted",
  });
});
