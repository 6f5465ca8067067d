import { useEffect, useState } from "react";
import { RunData, type RunReport, type RunSoFar } from "../../../session/index.ts";
import { startEngine, type Engine } from "../../run/engine/engine.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";

export interface SheetRun extends RunSoFar {
  readonly report: RunReport;
}

const ADVANCE_MS = 100;

/** Simulates gallery scenarios one after another, and returns the runs so far. A run that fails is undefined. */
export function useSheetRuns(
  sheets: readonly { readonly name: string }[],
): readonly (SheetRun | undefined)[] {
  const [runs, setRuns] = useState<readonly (SheetRun | undefined)[]>([]);
  useEffect(() => {
    let isCurrent = true;
    const engine = startEngine(() => undefined);
    void (async () => {
      const all: (SheetRun | undefined)[] = [];
      for (const { name } of sheets) {
        all.push(await simulate(engine, name).catch(() => undefined));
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

async function simulate(engine: Engine, name: string): Promise<SheetRun | undefined> {
  const file = await scenarioFile(name);
  const opened = file && (await engine.send((api) => api.open(file)));
  if (opened?.ok !== true) return undefined;
  const data = new RunData(opened.value);
  for (;;) {
    const progress = await engine.send((api) => api.advance(ADVANCE_MS));
    if (progress === undefined) return undefined;
    data.append(progress);
    if (!progress.done && progress.budget === undefined) continue;
    const results = await engine.send((api) => Promise.all([data.samples && api.samples(0), api.evaluate()]));
    if (results?.[0] !== undefined) data.samples!.append(results[0]);
    return (
      results && {
        info: opened.value,
        data,
        computedUs: progress.computedUs,
        done: progress.done,
        report: results[1],
      }
    );
  }
}
