import { useEffect, useState } from "react";
import type { SweepRow, SweepSource } from "../../../experiments/index.ts";
import type { RunPosition } from "../../../scenario/index.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import { goTo } from "../../shared/navigation/url.ts";
import type { SweepScenario } from "./use-sweep-scenario.ts";

/** The inputs needed to open one run of a sweep. */
export interface SweepRunContext {
  readonly document: SweepScenario;
  /** The scenario with the sweep's additional metrics added. */
  readonly source: SweepSource;
}

interface RunOpener {
  /** Keyed by run index. */
  readonly openingTimes: ReadonlyMap<number, RunPosition>;
  readonly open: (row: SweepRow) => void;
}

/** Debounce delay, since the user may move through several combinations quickly. */
const DEBOUNCE_MS = 200;

/**
 * Finds the most relevant time in each of the given runs, and returns a function that opens a run at that time.
 *
 * @param measureName - Name of the displayed measure.
 */
export function useRunOpener(
  { document, source }: SweepRunContext,
  rows: readonly SweepRow[],
  measureName: string,
): RunOpener {
  const [found, setFound] = useState<{ of: string; openingTimes: RunOpener["openingTimes"] }>({
    of: "",
    openingTimes: new Map(),
  });
  const of = JSON.stringify([measureName, rows.map(({ index }) => index)]);
  useEffect(() => {
    if (rows.length === 0) return;
    let pool: ReturnType<typeof startWorkerPool> | undefined;
    const timer = setTimeout(() => {
      const activePool = (pool = startWorkerPool(1));
      const openingTimes = new Map<number, RunPosition>();
      const locate = async (row: SweepRow): Promise<void> => {
        const position = await activePool.call((api) => api.findKeyEvent(source, row, measureName));
        setFound({ of, openingTimes: new Map(openingTimes.set(row.index, position)) });
      };
      Promise.all(rows.map(locate))
        .catch(() => undefined)
        .finally(() => activePool.stop());
    }, DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      pool?.stop();
    };
    // Depend on the contents of the array instead of its identity.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [of, source]);
  const openingTimes = found.of === of ? found.openingTimes : new Map<number, RunPosition>();
  return {
    openingTimes,
    open: (row) => void openRun({ document, source }, row, measureName, openingTimes.get(row.index)),
  };
}

async function openRun(
  { document, source }: SweepRunContext,
  row: SweepRow,
  measureName: string,
  cachedPosition: RunPosition | undefined,
): Promise<void> {
  const position = cachedPosition ?? (await findKeyEvent(source, row, measureName));
  goTo(await document.from.hashOf(row.set, row.seed, position));
}

async function findKeyEvent(
  source: SweepSource,
  row: SweepRow,
  measureName: string,
): Promise<RunPosition | undefined> {
  const pool = startWorkerPool(1);
  const position = await pool
    .call((api) => api.findKeyEvent(source, row, measureName))
    .catch(() => undefined);
  pool.stop();
  return position;
}
