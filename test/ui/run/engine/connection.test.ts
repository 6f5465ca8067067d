import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { queryEngine, onEngineFailure, stopEngine } from "../../../../src/ui/run/engine/connection.ts";

beforeEach(stopEngine);

afterEach(() => {
  onEngineFailure(() => {});
  stopEngine();
});

test("reports the error once if the browser cannot start a worker", async () => {
  const failures: string[] = [];
  onEngineFailure((message) => failures.push(message));
  vi.stubGlobal("Worker", function () {
    throw new Error("no workers here");
  });
  expect(await queryEngine((api) => api.evaluate(0))).toBeUndefined();
  expect(await queryEngine((api) => api.evaluate(0))).toBeUndefined();
  expect(failures).toEqual(["no workers here"]);
});
