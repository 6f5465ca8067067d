import { useEffect, useState } from "react";
import type { FigureVariant } from "virtual:concepts";
import type { CheckView, RunSoFar } from "../../../session/index.ts";
import { applyProgress, isOver, newRun } from "../../run/engine/branch-runs.ts";
import { startEngine, type Engine } from "../../run/engine/engine.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";

/** Wall time between redraws while a run is computed. */
const ADVANCE_MS = 200;

export interface VariantRun {
  readonly run?: RunSoFar;
  /** Set when the run is complete. */
  readonly checks?: readonly CheckView[];
  readonly error?: string;
}

/**
 * Computes one run of a key figure in a worker of its own, and rerenders as the run grows.
 *
 * @param attempt - A new value starts the run again.
 */
export function useVariantRun(
  variant: FigureVariant,
  figureSettings: FigureVariant["set"] | undefined,
  attempt: number,
): VariantRun {
  const [state, setState] = useState<VariantRun & { readonly attempt?: number }>({});
  useEffect(() => {
    const publish = (next: VariantRun): void => setState({ ...next, attempt });
    const engine = startEngine((error) => publish({ error }));
    void compute(engine, variant, figureSettings, publish)
      .catch((cause: unknown) => publish({ error: cause instanceof Error ? cause.message : String(cause) }))
      .finally(() => engine.stop());
    return () => engine.stop();
  }, [variant, figureSettings, attempt]);
  return state.attempt === attempt ? state : {};
}

/** Returns early if the engine is stopped. */
async function compute(
  engine: Engine,
  variant: FigureVariant,
  figureSettings: FigureVariant["set"] | undefined,
  publish: (state: VariantRun) => void,
): Promise<void> {
  const file = await scenarioFile(variant.name);
  if (file === undefined) throw new Error(`there is no scenario "${variant.name}"`);
  const set = [...variant.set, ...(figureSettings ?? [])];
  const opened = await engine.send((api) => api.open(set.length === 0 ? file : { ...file, set }));
  if (opened === undefined) return;
  if (!opened.ok) throw new Error(opened.error[0]?.problem);
  const info = opened.value;
  let branch = newRun(info);
  const { samples } = branch.data;
  // A history needs the verdict of the whole run, but a time series can stop where its axis ends.
  const endUs = (info.figure?.kind === "time-series" ? info.figure.to : undefined) ?? Infinity;
  while (!isOver(branch) && branch.computedUs <= endUs) {
    const responses = await engine.send((api) =>
      Promise.all([api.advance(ADVANCE_MS), samples && api.samples(samples.length)]),
    );
    if (responses === undefined) return;
    const [progress, rows] = responses;
    if (rows !== undefined) samples?.append(rows);
    branch = applyProgress(branch, progress);
    publish({ run: { info, ...branch } });
  }
  // Only a history marks violations, and evaluating a run under load takes about as long as simulating it.
  const report = info.figure?.kind === "history" ? await engine.send((api) => api.evaluate()) : undefined;
  publish({ run: { info, ...branch }, checks: report?.checks ?? [] });
}
