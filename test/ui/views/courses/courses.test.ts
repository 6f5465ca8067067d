import { existsSync } from "node:fs";
import { paths } from "virtual:gallery-details";
import { describe, expect, test } from "vitest";
import {
  findCourse,
  findNextLesson,
  positionInCourse,
  START_COURSE,
} from "../../../../src/ui/views/courses/courses.ts";

test("ten lessons lead from one copy of the data to eventual", () => {
  expect(START_COURSE?.steps).toHaveLength(10);
  expect(START_COURSE?.steps[0]?.lesson).toBe("replication/single-point-of-failure");
});

describe.each(paths.map((path) => [path.name, path] as const))("%s", (_, { steps }) => {
  test("has lessons that exist, each once, and a reason for each but the first", () => {
    for (const { lesson } of steps) expect(existsSync(`scenarios/${lesson}.md`), lesson).toBe(true);
    expect(new Set(steps.map(({ lesson }) => lesson)).size).toBe(steps.length);
    expect(steps.map(({ because }) => because !== undefined)).toEqual(steps.map((__, index) => index > 0));
  });
});

test("the next lesson is the path's for who is on one, and the topic's otherwise", () => {
  const lesson = "replication/async-failover";
  const onPath = findNextLesson(lesson, positionInCourse(START_COURSE, lesson));
  expect(onPath).toMatchObject({
    title: "Split brain",
    href: "#/run/replication/split-brain?path=start-here",
  });
  const alone = findNextLesson(lesson, undefined);
  expect(alone?.href).toBe("#/run/replication/stale-primary");
  expect(alone?.because).toMatch(/^That primary crashed/);
  expect(onPath?.because).not.toBe(alone?.because);
});

test("a path goes on behind a lesson that is missing, and ends", () => {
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
