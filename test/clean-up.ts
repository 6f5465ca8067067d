import { configureGlobal } from "fast-check";
import { afterAll, vi } from "vitest";
import { scaledRuns } from "./thorough.ts";
import { loadPrograms } from "../src/scenario/index.ts";

await loadPrograms();

/**
 * Property tests use a fixed seed, so that a change does not fail because of a preexisting bug. Run
 * `PROPERTY_SEED=2 npm test` to try other values.
 */
configureGlobal({ seed: Number(process.env["PROPERTY_SEED"] ?? 1), numRuns: scaledRuns(100) });

/** Restores globals and mocks after every test file, because the files of a worker share their globals. */
afterAll(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});
