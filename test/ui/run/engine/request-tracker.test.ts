import { expect, test } from "vitest";
import { createRequestTracker } from "../../../../src/ui/run/engine/engine.ts";

test("passes results and errors through", async () => {
  const answers = createRequestTracker();
  expect(await answers.await(Promise.resolve(7))).toBe(7);
  await expect(answers.await(Promise.reject(new Error("no such branch")))).rejects.toThrow("no such branch");
});

test("resolves pending and later requests to undefined once ended", async () => {
  const answers = createRequestTracker();
  const open = [answers.await(new Promise(() => {})), answers.await(new Promise(() => {}))];
  answers.end();
  expect(await Promise.all(open)).toEqual([undefined, undefined]);
  expect(await answers.await(new Promise(() => {}))).toBeUndefined();
});
