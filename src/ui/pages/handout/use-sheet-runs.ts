import { useEffect, useState } from "react";
import type { RunReport, RunSoFar, SavedRun, ScenarioSource } from "../../../session/index.ts";
import { computeRun } from "../../run/engine/compute-run.ts";
import { startEngine, type Engine } from "../../run/engine/engine.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";

export interface SheetRun extends RunSoFar {
  readonly report: RunReport;
  /** The second run of a pair. */
  readonly second?: SheetRun | undefined;
}

/** A gallery scenario or, with `saved`, a run of the user's own. */
export interface SheetSource {
  readonly name: string;
  readonly saved?: SavedRun;
}

/** Simulates scenarios one after another, and returns the runs so far. A run that fails is undefined. */
export function useSheetRuns(sheets: readonly SheetSource[]): readonly (SheetRun | undefined)[] {
  const [runs, setRuns] = useState<readonly (SheetRun | undefined)[]>([]);
  useEffect(() => {
    let isCurrent = true;
    const engine = startEngine(() => undefined);
    void (async () => {
      const all: (SheetRun | undefined)[] = [];
      for (const sheet of sheets) {
        all.push(await simulateSheet(engine, sheet).catch(() => undefined));
        if (!isCurrent) return;
        setRuns([...all]);
      }
    })();
    return () => {
      isCurrent = false;
      engine.stop();
    };
  }, [sheets]);
  return runs;
}

async function simulateSheet(engine: Engine, { name, saved }: SheetSource): Promise<SheetRun | undefined> {
  const source = saved ?? (await scenarioFile(name));
  const run = source && (await simulate(engine, source));
  if (run?.info.pair === undefined) return run;
  const { file, text, seed, pair } = run.info;
  return { ...run, second: await simulate(engine, { file, text, seed, set: pair.set }) };
}

async function simulate(engine: Engine, source: ScenarioSource | SavedRun): Promise<SheetRun | undefined> {
  let run: RunSoFar | undefined;
  for await (const longer of computeRun(engine, source)) run = longer;
  const report = await engine.send((api) => api.evaluate());
  return run && report && { ...run, report };
}
