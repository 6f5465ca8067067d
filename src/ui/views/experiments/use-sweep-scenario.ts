import { useEffect, useState } from "react";
import { formatInputError, type Result } from "../../../base/index.ts";
import type { ModelBounds, SweepFormInfo } from "../../../experiments/index.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import { loadRunSource, type ScenarioRef, type RunSource } from "../../run/worker-pool/run-source.ts";

/** A scenario loaded for an experiment. */
export interface SweepScenario extends SweepFormInfo {
  readonly from: RunSource;
  /** Whether the scenario has a load to vary and a fault to recover from. */
  readonly hasThreshold: boolean;
  /** Whether the scenario has a property that the fuzzer could find violated. */
  readonly isFuzzable: boolean;
  /** The gauges that a rare-event search can watch, or why that search does not apply. */
  readonly gauges: Result<readonly string[], string>;
  /** The scenario's model checking bounds, or why it cannot be model checked. */
  readonly modelBounds: Result<ModelBounds, string>;
}

/** The scenario that was loaded last. Keeping it makes switching between its experiments instant. */
let last: { readonly key: string; readonly scenario: SweepScenario } | undefined;

/** Loads the scenario identified by a URL. Returns undefined while loading and an error message on failure. */
export function useSweepScenario(urlParams: ScenarioRef): SweepScenario | string | undefined {
  const key = JSON.stringify([urlParams.of, urlParams.seed, urlParams.set ?? []]);
  const [document, setDocument] = useState<SweepScenario | string | undefined>(
    last?.key === key ? last.scenario : undefined,
  );
  useEffect(() => {
    if (document !== undefined) return undefined;
    const pool = startWorkerPool(1);
    loadSweepScenario(pool, urlParams).then(
      (scenario) => {
        if (typeof scenario !== "string") last = { key, scenario };
        setDocument(scenario);
      },
      (error: unknown) => setDocument(String(error)),
    );
    return () => pool.stop();
    // The dependency list can be empty because the page is remounted whenever the URL, and thus `urlParams`, changes.
    // oxlint-disable-next-line react/exhaustive-deps
  }, []);
  return document;
}

async function loadSweepScenario(
  pool: ReturnType<typeof startWorkerPool>,
  urlParams: ScenarioRef,
): Promise<SweepScenario | string> {
  const from = await loadRunSource(urlParams);
  if (!from.ok) return from.error;
  const { source } = from.value;
  const info = await pool.call((api) => api.readSweepFormInfo(source));
  if (!info.ok) {
    pool.stop();
    return info.error.map((error) => formatInputError(error)).join("\n");
  }
  const gauges = await pool.call((api) => api.findRareGauges(source));
  const modelBounds = await pool.call((api) => api.readModelBounds(source));
  const search = await pool.call((api) => api.planLoadSearch(source));
  const fuzzed = await pool.call((api) => api.readFuzzTarget(source));
  pool.stop();
  const target = fuzzed.ok ? fuzzed.value.target : undefined;
  const isFuzzable =
    target !== undefined && (target.requiredChecks.length > 0 || target.workload !== undefined);
  return { from: from.value, ...info.value, hasThreshold: search.ok, isFuzzable, gauges, modelBounds };
}
