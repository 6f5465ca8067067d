import { expect, test } from "vitest";
import { createRequestTracker } from "../../../../src/ui/run/engine/engine.ts";

test("passes results and errors through", async () => {
  const tracker = createRequestTracker();
  expect(await tracker.await(Promise.resolve(7))).toBe(7);
  await expect(tracker.await(Promise.reject(new Error("no such branch")))).rejects.toThrow("no such branch");
});

test("resolves pending and later requests to undefined once ended", async () => {
  const tracker = createRequestTracker();
  const open = [tracker.await(new Promise(() => {})), tracker.await(new Promise(() => {}))];
  tracker.end();
  expect(await Promise.all(open)).toEqual([undefined, undefined]);
  expect(await tracker.await(new Promise(() => {}))).toBeUndefined();
});
