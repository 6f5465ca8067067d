import { useEffect, useState } from "react";
import type { Result } from "../../../../base/index.ts";
import type { PreparedSweep, InvalidSweep, SweepSource, Variations } from "../../../../experiments/index.ts";
import { startWorkerPool } from "../../../run/worker-pool/worker-pool.ts";
import { timeRuns } from "../run-sweep.ts";
import { SweepRuns } from "../sweep-runs.ts";

/** Validation result and time estimate for a sweep that has not started. */
export interface Preview {
  readonly prepared?: Result<PreparedSweep, InvalidSweep>;
  /** Wall-clock time per run. */
  readonly runMs?: number;
  /** Set if the trial runs failed. */
  readonly error?: string;
}

/** Debounce delay for typing. */
const DEBOUNCE_MS = 250;

/** Validates the combinations and times a few trial runs. Does nothing while `vary` is undefined. */
export function usePreview(
  source: SweepSource | undefined,
  vary: Variations | undefined,
  metrics: readonly string[],
): Preview | undefined {
  const [{ of, preview }, setFound] = useState<{ of: string; preview?: Preview }>({ of: "" });
  const key = JSON.stringify([vary, metrics]);
  useEffect(() => {
    if (source === undefined || vary === undefined) return;
    const setPreview = (found: Preview): void => setFound({ of: key, preview: found });
    let pool: ReturnType<typeof startWorkerPool> | undefined;
    const computePreview = async (activePool: ReturnType<typeof startWorkerPool>): Promise<void> => {
      const [answer] = await activePool.doAll([vary], async (api, some) => ({
        prepared: await api.prepareSweep(source, some, metrics),
      }));
      const { prepared } = answer!;
      setPreview({ prepared });
      if (!prepared.ok) return;
      const runs = new SweepRuns({ vary, seeds: 1 }, prepared.value.columns);
      const runMs = await timeRuns(activePool, prepared.value.source, runs);
      setPreview({ prepared, runMs });
    };
    const timer = setTimeout(() => {
      const activePool = (pool = startWorkerPool(1));
      computePreview(activePool)
        .catch((error: unknown) => setPreview({ error: String(error) }))
        .finally(() => activePool.stop());
    }, DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      pool?.stop();
    };
    // Depend on the contents of the arrays instead of their identity.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [source, key]);
  return of === key ? preview : undefined;
}
