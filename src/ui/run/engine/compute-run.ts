import type { RunSoFar, SavedRun, ScenarioSource } from "../../../session/index.ts";
import { applyProgress, isOver, newRun } from "./branch-runs.ts";
import type { Engine } from "./engine.ts";

/** Wall time between two results. */
const ADVANCE_MS = 200;

/**
 * Simulates a run other than the open one, and yields it as it grows. Ends early if the engine is stopped.
 *
 * @throws Error if the scenario is invalid.
 */
export async function* computeRun(
  engine: Engine,
  source: ScenarioSource | SavedRun,
): AsyncGenerator<RunSoFar> {
  const opened = await engine.send((api) => ("branches" in source ? api.restore(source) : api.open(source)));
  if (opened === undefined) return;
  if (!opened.ok) throw new Error(opened.error[0]?.problem);
  let branch = newRun(opened.value);
  const { samples } = branch.data;
  while (!isOver(branch)) {
    const responses = await engine.send((api) =>
      Promise.all([api.advance(ADVANCE_MS), samples && api.samples(samples.length)]),
    );
    if (responses === undefined) return;
    const [progress, rows] = responses;
    if (rows !== undefined) samples?.append(rows);
    branch = applyProgress(branch, progress);
    yield { info: opened.value, ...branch };
  }
}
