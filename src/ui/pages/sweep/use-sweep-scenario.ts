import { useEffect, useState } from "react";
import { formatInputError } from "../../../base/index.ts";
import type { SweepFormInfo } from "../../../experiments/index.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import { loadRunSource, type ScenarioRef, type RunSource } from "../../run/worker-pool/run-source.ts";

/** A scenario loaded for a sweep. */
export interface SweepScenario extends SweepFormInfo {
  readonly from: RunSource;
}

/** Loads the scenario identified by a URL. Returns undefined while loading and an error message on failure. */
export function useSweepScenario(urlParams: ScenarioRef): SweepScenario | string | undefined {
  const [document, setDocument] = useState<SweepScenario | string>();
  useEffect(() => {
    const pool = startWorkerPool(1);
    loadSweepScenario(pool, urlParams).then(setDocument, (error: unknown) => setDocument(String(error)));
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
  const info = await pool.call((api) => api.readSweepFormInfo(from.value.source));
  pool.stop();
  return info.ok
    ? { from: from.value, ...info.value }
    : info.error.map((error) => formatInputError(error)).join("\n");
}
