import { useEffect, useState } from "react";
import type { FigureVariant } from "virtual:concepts";
import type { CheckView, RunSoFar } from "../../../session/index.ts";
import { computeRun } from "../../run/engine/compute-run.ts";
import { startEngine, type Engine } from "../../run/engine/engine.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";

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
  let run: RunSoFar | undefined;
  for await (run of computeRun(engine, set.length === 0 ? file : { ...file, set })) {
    publish({ run });
    // A history needs the verdict of the whole run, but a time series can stop where its axis ends.
    const { figure } = run.info;
    if (figure?.kind === "time-series" && run.computedUs > (figure.to ?? Infinity)) break;
  }
  if (run === undefined) return;
  // Only a history marks violations, and evaluating a run under load takes about as long as simulating it.
  const report = run.info.figure?.kind === "history" ? await engine.send((api) => api.evaluate()) : undefined;
  publish({ run, checks: report?.checks ?? [] });
}
