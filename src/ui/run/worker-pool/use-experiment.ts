import { useEffect, useRef, useState } from "react";
import { startWorkerPool, type WorkerPool } from "./worker-pool.ts";

export interface ExperimentState<Found> {
  readonly phase: "running" | "done" | "canceled" | "failed";
  readonly results: Found;
  /** The wall-clock time that all attempts have taken until the last update of `results`. */
  readonly elapsedMs: number;
  /** The number of jobs that the first attempt found in the cache. They took no time. */
  readonly cached: number;
  /** Set if `phase` is `failed`. */
  readonly error?: string | undefined;
  /** Terminates the workers immediately and keeps the results. */
  readonly cancel: () => void;
  /** Starts the work again, unless it is running or done. */
  readonly retry: () => void;
}

/**
 * Computes results on a pool and reports them as they arrive. Resolves to an error message if its input is invalid.
 * `previous` holds the results of an interrupted attempt, or else the initial ones.
 */
type Work<Found> = (
  pool: WorkerPool,
  onProgress: (patch: Partial<Found>) => void,
  previous: Found,
) => Promise<string | void>;

interface Options {
  /** Default: as many as the machine supports. */
  readonly maxWorkers?: number;
  readonly delayMs?: number;
  /** Whether the results are still there when the user leaves the page and returns. Default: true. */
  readonly isKept?: boolean;
  /** Whether the work has no natural end, so that it is done whenever it is stopped with a result. */
  readonly isOpenEnded?: boolean;
}

/** Options for small work whose inputs change while the user types. */
export const DEBOUNCED: Options = { maxWorkers: 1, delayMs: 250 };

type State<Found> = Omit<ExperimentState<Found>, "cancel" | "retry"> & { readonly key: string | undefined };

const kept = new Map<string | undefined, State<unknown>>();
const MAX_KEPT = 200;

/**
 * Runs `work` in Web Workers, and again whenever `inputs` change.
 *
 * @param inputs - A name for the work, and everything that determines its results. If undefined, nothing runs.
 */
export function useExperiment<Found>(
  inputs: readonly unknown[] | undefined,
  initial: Found,
  work: Work<Found>,
  { maxWorkers, delayMs = 0, isKept = true, isOpenEnded = false }: Options = {},
): ExperimentState<Found> {
  const key = inputs && JSON.stringify(inputs);
  const [attempt, setAttempt] = useState(0);
  const [latest, setLatest] = useState<State<Found>>();
  const known = latest?.key === key ? latest : (kept.get(key) as State<Found> | undefined);
  const shown: State<Found> = known ?? { key, phase: "running", results: initial, elapsedMs: 0, cached: 0 };
  const cancel = useRef<() => void>(undefined);
  useEffect(() => {
    if (key === undefined || shown.phase === "done") return undefined;
    let state: State<Found> = { ...shown, phase: "running", error: undefined };
    let pool: WorkerPool | undefined;
    const startMs = performance.now() - shown.elapsedMs;
    const update = (patch: Partial<State<Found>>): void => {
      if (state.phase !== "running") return;
      const cached = shown.elapsedMs === 0 ? (pool?.cachedJobs ?? 0) : shown.cached;
      state = { ...state, ...patch, cached, elapsedMs: performance.now() - startMs };
      setLatest(state);
      if (state.phase === "running") return;
      clearTimeout(timer);
      pool?.stop(state.phase === "done");
      if (isKept && state.results !== initial) keep(state);
    };
    const timer = setTimeout(() => {
      pool = startWorkerPool(maxWorkers);
      work(pool, (patch) => update({ results: { ...state.results, ...patch } }), state.results).then(
        (error) => update(typeof error === "string" ? { phase: "failed", error } : { phase: "done" }),
        (error: unknown) =>
          update({ phase: "failed", error: error instanceof Error ? error.message : String(error) }),
      );
    }, delayMs);
    update({});
    cancel.current = () => update({ phase: isOpenEnded && state.results !== initial ? "done" : "canceled" });
    return cancel.current;
    // `key` stands for everything that the work depends on.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [key, attempt]);
  const retry = (): void => setAttempt(shown.phase === "running" ? attempt : attempt + 1);
  return { ...shown, cancel: () => cancel.current?.(), retry };
}

/** Remembers a stopped experiment, and forgets the one that stopped longest ago. */
function keep(state: State<unknown>): void {
  kept.delete(state.key);
  // Work that was interrupted or has failed starts again when its page is opened.
  kept.set(state.key, state.phase === "done" ? state : { ...state, phase: "running", error: undefined });
  if (kept.size > MAX_KEPT) kept.delete(kept.keys().next().value);
}
