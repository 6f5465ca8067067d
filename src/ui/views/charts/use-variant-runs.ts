import { useEffect, useState } from "react";
import type { RunInfo, RunSoFar } from "../../../session/index.ts";
import { computeRun } from "../../run/engine/compute-run.ts";
import { startEngine } from "../../run/engine/engine.ts";
import { saveRun } from "../../run/engine/run-controller.ts";

interface VariantRuns {
  /** The finished runs, in the order of the variants. */
  readonly runs: readonly RunSoFar[];
  readonly error?: string;
}

/** Computes the runs of the key figure's `variants` in a worker. Changing a setting does not run them again. */
export function useVariantRuns(info: RunInfo | undefined): VariantRuns {
  const sets = info?.variantSettings ?? [];
  const key = JSON.stringify([info?.file, info?.seed, info?.isEdited && info.text, sets]);
  const [state, setState] = useState<VariantRuns & { readonly key?: string }>({ runs: [] });
  useEffect(() => {
    if (info === undefined || sets.length === 0) return undefined;
    const runs: RunSoFar[] = [];
    const fail = (error: string): void => setState({ key, runs, error });
    const engine = startEngine(fail);
    const work = async (): Promise<void> => {
      // The text of the open run includes its settings.
      const text = (info.isEdited ? info : await saveRun())?.text ?? info.text;
      for (const set of sets) {
        let run: RunSoFar | undefined;
        for await (const longer of computeRun(engine, { file: info.file, seed: info.seed, text, set }))
          run = longer;
        if (run?.done !== true) return;
        runs.push(run);
        setState({ key, runs: [...runs] });
      }
    };
    work()
      .catch((error: Error) => fail(error.message))
      .finally(() => engine.stop());
    return () => engine.stop();
    // `key` stands for everything that the results depend on.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [key]);
  return state.key === key ? state : { runs: [] };
}
