import { expect, test } from "vitest";
import { createRequestTracker } from "../../../../src/ui/run/engine/request-tracker.ts";

test("an answer passes through, and so does an error", async () => {
  const answers = createRequestTracker();
  expect(await answers.await(Promise.resolve(7))).toBe(7);
  await expect(answers.await(Promise.reject(new Error("no such branch")))).rejects.toThrow("no such branch");
});

test("the end settles every open question, and those asked later", async () => {
  const answers = createRequestTracker();
  const open = [answers.await(new Promise(() => {})), answers.await(new Promise(() => {}))];
  answers.end();
  expect(await Promise.all(open)).toEqual([undefined, undefined]);
  expect(await answers.await(new Promise(() => {}))).toBeUndefined();
});
