import { useEffect } from "react";
import { nextLevelToCheck, withImpliedResults, type LevelChecker } from "../../../checkers/index.ts";
import type { RunData } from "../../../session/index.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { useLevelsStore, type RunLevels } from "./levels-store.ts";
// oxlint-disable-next-line import/default
import workerUrl from "../../../../workers/checker.worker.ts?worker&url";
import { startRemote, type Remote } from "../../run/engine/remote.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";

// Because of the `?worker&url` suffix, Vite builds the file as a Web Worker and sets `workerUrl` to the URL of the
// result.

/** Number of history entries per message to the worker. Sending a batch of this size takes a few milliseconds. */
const BATCH_SIZE = 5_000;

/** Results cached per run, so that switching back to a branch does not check it again. */
const resultCache = new WeakMap<RunData, RunLevels>();
let worker: Remote<LevelChecker> | undefined;

/**
 * Checks the history computed so far, unless the result is cached or a check is in progress.
 *
 * @param isUserRequested - Whether the user requested the check. If so, a canceled or failed check is restarted.
 */
export async function checkRunConsistency(isUserRequested = false): Promise<void> {
  const { data, info, done, budget } = runNow();
  if (data === undefined || info?.historyModel === undefined || data.history.length === 0) return;
  const before = resultCache.get(data);
  const isInProgress = before?.phase === "checking" && useLevelsStore.getState().data === data;
  // The simulation is still running, and a check of the history so far is in progress. Let that check finish instead of
  // restarting it. The complete history is checked when the simulation ends.
  if (isInProgress && !done && budget === undefined) return;
  const hasEnded = before?.phase === "stopped" || before?.phase === "failed";
  if (before !== undefined && !isUserRequested && (hasEnded || before.entries === data.history.length)) {
    if (isInProgress) return;
    if (before.phase !== "checking") return useLevelsStore.setState({ data, levels: before });
  }
  stopWorker();
  const own = (worker = startRemote<LevelChecker>(workerUrl, "consistency checker"));
  try {
    await checkAllLevels(data, info.historyModel, own);
  } catch {
    if (own === worker) updateLevels(data, { phase: "failed" });
  }
  if (own === worker) stopWorker();
}

/** Cancels the check immediately and keeps the results so far. */
export function cancelConsistencyCheck(): void {
  const { data, levels } = useLevelsStore.getState();
  stopWorker();
  if (data !== undefined && levels?.phase === "checking") updateLevels(data, { phase: "stopped" });
}

function stopWorker(): void {
  worker?.stop();
  worker = undefined;
}

async function checkAllLevels(data: RunData, model: string, own: Remote<LevelChecker>): Promise<void> {
  const { api: checker, crashed } = own;
  const unlessWorkerDies = <T>(request: Promise<T>): Promise<T> => Promise.race([request, crashed]);
  const startMs = performance.now();
  const [entries, operations] = [data.history.length, data.operations.all.length];
  // The first operation decides, because a workload never mixes transactions with single operations.
  const family = data.operations.all[0]?.f === "txn" ? "transactions" : "objects";
  put(data, { entries, operations, family, results: {}, anomalies: [], phase: "checking", elapsedMs: 0 });
  await unlessWorkerDies(checker.begin(model, callersOf(data)));
  for (let from = 0; from < entries; from += BATCH_SIZE)
    await unlessWorkerDies(checker.add(data.history.slice(from, Math.min(entries, from + BATCH_SIZE))));
  for (;;) {
    const { results, anomalies } = resultCache.get(data)!;
    const checking = nextLevelToCheck(family, results);
    if (checking === undefined) break;
    updateLevels(data, { checking });
    const report = await unlessWorkerDies(checker.check([checking]));
    if (own !== worker) return;
    updateLevels(data, {
      results: withImpliedResults(family, { ...results, ...report.results }),
      anomalies: Array.from(new Set([...anomalies, ...(report.anomalies ?? [])])).sort(),
      elapsedMs: performance.now() - startMs,
    });
  }
  updateLevels(data, { phase: "done" });
}

function callersOf(data: RunData): Record<number, string> {
  const names = runNow().info?.nodes.map(({ name }) => name) ?? [];
  const callers: Record<number, string> = {};
  for (const { process, node } of data.operations.all)
    callers[process] ??=
      `${data.operations.hasMultipleProcesses(node) ? `process ${process} of ` : ""}${names[node]}`;
  return callers;
}

function put(data: RunData, levels: RunLevels): void {
  resultCache.set(data, levels);
  useLevelsStore.setState({ data, levels });
}

function updateLevels(data: RunData, change: Partial<RunLevels>): void {
  const before = resultCache.get(data);
  if (before !== undefined) put(data, { ...before, ...change });
}

/** Interval between interim checks while a run is being computed. */
const RECHECK_INTERVAL_MS = 2_000;

/**
 * Returns the current run's consistency verdicts. Checks the run's history again as the simulation advances, and when
 * another run is displayed.
 *
 * Returns undefined before the first check. Also returns undefined while the lesson is waiting for the user to predict
 * the outcome, since the verdicts would reveal it.
 */
export function useLevels(): RunLevels | undefined {
  const withheld = useLesson(isWithheld);
  const data = useRun((state) => state.data);
  const isOver = useRun((state) => state.done || state.budget !== undefined);
  useEffect(() => {
    if (withheld || data === undefined) return;
    const check = (): void => void checkRunConsistency();
    check();
    if (isOver) return;
    const timer = setInterval(check, RECHECK_INTERVAL_MS);
    return () => clearInterval(timer);
  }, [withheld, data, isOver]);
  return useKnownLevels();
}

/** Returns the same verdicts as `useLevels`, without starting a check. */
export function useKnownLevels(): RunLevels | undefined {
  const withheld = useLesson(isWithheld);
  const data = useRun((state) => state.data);
  const levels = useLevelsStore((state) => (state.data === data ? state.levels : undefined));
  return withheld ? undefined : levels;
}
