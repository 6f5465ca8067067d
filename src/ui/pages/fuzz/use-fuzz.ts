import { useEffect, useRef, useState } from "react";
import { formatInputError } from "../../../base/index.ts";
import {
  FUZZ_JOBS,
  Fuzzer,
  runExperiment,
  type FuzzedScenario,
  type FuzzResult,
  type FuzzTarget,
} from "../../../experiments/index.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import { loadRunSource, type ScenarioRef, type RunSource } from "../../run/worker-pool/run-source.ts";

/** Wall-clock duration of a search. */
export const SEARCH_MS = 60_000;

export interface FailureSearch {
  readonly phase: "running" | "done" | "failed";
  readonly from?: RunSource;
  readonly document?: FuzzedScenario;
  readonly found?: FuzzResult;
  /** Elapsed wall-clock time. */
  readonly elapsedMs: number;
  readonly error?: string;
}

const INITIAL_SEARCH: FailureSearch = { phase: "running", elapsedMs: 0 };

/**
 * The last search that found a failure. It is cached so that the results are still there when the user opens a failure
 * and then navigates back.
 */
let cachedSearch: { readonly of: string; readonly round: number; readonly search: FailureSearch } | undefined;

interface Failures extends FailureSearch {
  /** Sequence number of the search, also used as its seed. */
  readonly round: number;
  readonly stop: () => void;
  /** Starts the next search. */
  readonly searchAgain: () => void;
}

/** Lists the properties that the fuzzer checks in every run, for display. */
export function checkedProperties({ requiredChecks, workload }: FuzzTarget): readonly string[] {
  return workload === undefined
    ? requiredChecks
    : [...requiredChecks, "operations succeed again after all faults end"];
}

/** Fuzzes the scenario identified by the URL for one minute, with the same runs as `lightcone fuzz --keep-going`. */
export function useFailures(urlParams: ScenarioRef): Failures {
  const of = JSON.stringify(urlParams);
  const [cached] = useState(() => (cachedSearch?.of === of ? cachedSearch : undefined));
  const [round, setRound] = useState(cached?.round ?? 1);
  const [search, setSearch] = useState(cached?.search ?? INITIAL_SEARCH);
  const stop = useRef<() => void>(() => undefined);
  useEffect(() => {
    if ((search.found?.failures.length ?? 0) > 0)
      cachedSearch = { of, round, search: { ...search, phase: "done" } };
  }, [of, round, search]);
  useEffect(() => {
    if (round === cached?.round) return;
    const pool = startWorkerPool();
    const startMs = performance.now();
    let isStopped = false;
    const update = (patch: Partial<FailureSearch>): void => {
      if (!isStopped)
        setSearch((before) => ({ ...before, ...patch, elapsedMs: performance.now() - startMs }));
    };
    const end = (phase: FailureSearch["phase"], error?: string): void => {
      update({ phase, ...(error === undefined ? {} : { error }) });
      isStopped = true;
      clearInterval(progressTimer);
      pool.stop();
    };
    const progressTimer = setInterval(() => {
      if (performance.now() - startMs > SEARCH_MS) end("done");
      else update({});
    }, 500);
    stop.current = () => end("done");
    const run = async (): Promise<void> => {
      const from = await loadRunSource(urlParams);
      if (!from.ok) throw new Error(from.error);
      update({ from: from.value });
      const read = await pool.call((api) => api.readFuzzTarget(from.value.source));
      if (!read.ok) throw new Error(read.error.map(formatInputError).join("\n"));
      update({ document: read.value });
      if (checkedProperties(read.value.target).length === 0) return end("done");
      const fuzzer = new Fuzzer({ target: read.value.target, seed: String(round), keepsGoing: true });
      await runExperiment(fuzzer, pool.executor(FUZZ_JOBS), {
        signal: pool.signal,
        onProgress: () => update({ found: fuzzer.result() }),
      });
    };
    run().catch((error: unknown) => end("failed", error instanceof Error ? error.message : String(error)));
    return () => end("done");
    // The URL is not a dependency, because the page is remounted whenever the URL changes.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [round]);
  const searchAgain = (): void => {
    setSearch(INITIAL_SEARCH);
    setRound(round + 1);
  };
  return { ...search, round, stop: () => stop.current(), searchAgain };
}
