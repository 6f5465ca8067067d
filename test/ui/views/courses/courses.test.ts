import { existsSync } from "node:fs";
import { courses } from "virtual:gallery-details";
import { describe, expect, test } from "vitest";
import {
  findCourse,
  findNextLesson,
  positionInCourse,
  START_COURSE,
} from "../../../../src/ui/views/courses/courses.ts";

test("has an introductory course that starts with replicas and ends with a quiz", () => {
  expect(START_COURSE?.steps).toHaveLength(11);
  expect(START_COURSE?.steps[0]?.lesson).toBe("replication/what-is-a-replica");
  const last = START_COURSE!.steps.at(-1)!.lesson;
  expect(findNextLesson(last, positionInCourse(START_COURSE, last))?.href).toBe("#/quiz/start-here");
});

describe.each(courses.map((path) => [path.name, path] as const))("%s", (_, { steps }) => {
  test("lists existing lessons once each, with a reason for all but the first", () => {
    for (const { lesson } of steps) expect(existsSync(`scenarios/${lesson}.md`), lesson).toBe(true);
    expect(new Set(steps.map(({ lesson }) => lesson)).size).toBe(steps.length);
    expect(steps.map(({ because }) => because !== undefined)).toEqual(steps.map((__, index) => index > 0));
  });
});

test("takes the next lesson from the active course, or else from the topic", () => {
  const lesson = "replication/async-failover";
  const onPath = findNextLesson(lesson, positionInCourse(START_COURSE, lesson));
  expect(onPath).toMatchObject({
    title: "Split brain",
    href: "#/lesson/replication/split-brain?course=start-here",
  });
  const alone = findNextLesson(lesson, undefined);
  expect(alone?.href).toBe("#/lesson/replication/stale-primary");
  expect(alone?.because).toMatch(/^That primary crashed/);
  expect(onPath?.because).not.toBe(alone?.because);
});

test("skips a missing lesson and has no next lesson after the last", () => {
  const path = {
    name: "mine",
    title: "Mine",
    steps: [
      { lesson: "replication/single-point-of-failure" },
      { lesson: "no/such" },
      { lesson: "replication/split-brain" },
    ],
  };
  expect(
    findNextLesson(
      "replication/single-point-of-failure",
      positionInCourse(path, "replication/single-point-of-failure"),
    )?.title,
  ).toBe("Split brain");
  expect(
    findNextLesson("replication/split-brain", positionInCourse(path, "replication/split-brain")),
  ).toBeUndefined();
  expect(positionInCourse(path, "consensus/split-vote")).toBeUndefined();
  expect(findCourse("no-such-path")).toBeUndefined();
});
