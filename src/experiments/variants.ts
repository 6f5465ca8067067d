/** Runs the variants that a scenario's claims define, for `lightcone compare`. */
import { ok, type InputError, type Result } from "../base/index.ts";
import { createRun, type RunResult } from "../scenario/index.ts";
import { parseCombination, type SweepSet, type SweepSource } from "./sweep/sweep.ts";

/** A request to run one variant: the scenario with the overrides (`set`) from the `with` key of a claim. */
export interface VariantJob {
  readonly set: SweepSet;
  readonly seed: string;
  /** The virtual time at which to stop. Default: the end of the scenario. */
  readonly untilUs?: number;
  /** Whether the result has the totals of endpoints and edges. Default: only if a metric needs them. */
  readonly recordsCalls?: boolean;
  /** Wall-clock limit of this run. Default: none. */
  readonly timeLimitMs?: number;
}

/** @param now - Returns wall-clock time in milliseconds. */
export function runVariant(
  source: SweepSource,
  { set, timeLimitMs = Infinity, ...options }: VariantJob,
  now: () => number,
): Result<RunResult, readonly InputError[]> {
  const scenario = parseCombination(source, set);
  if (!scenario.ok) return scenario;
  const endMs = now() + timeLimitMs;
  const shouldStop = (): boolean => now() > endMs;
  const run = createRun(scenario.value, options);
  while (run.advance({ maxEvents: Infinity, shouldStop }) === "running");
  // A scenario that expects a violation, as in `linearizable: invalid`, normally fails if the violation does not occur.
  // But changed settings may fix the bug, so `isVariant` lets such a run pass with or without the violation. The
  // exception is a run that overrides `checks`, because it states its own expectations.
  const isVariant = set.length > 0 && !set.some(([path]) => path.startsWith("checks"));
  return ok(run.result({ shouldStop, isVariant }));
}
