import type { Family } from "../../../checkers/index.ts";
import type { RunData } from "../../run/data/run-data.ts";
import { runNow } from "../../run/state/run-store.ts";
import { startJudge } from "./judge-worker.ts";
import { useLevelsStore, type RunLevels } from "./levels-store.ts";
import { nextToJudge, withWhatFollows } from "./verdicts.ts";

/** Checks the current run against the consistency models in a Web Worker. */

/** Number of history entries sent to the worker per message, which takes a few milliseconds. */
const PORTION = 5_000;

/** Results cached per run, so that switching back to a branch does not check it again. */
const known = new WeakMap<RunData, RunLevels>();
let worker: ReturnType<typeof startJudge> | undefined;
let turn = 0;

/**
 * Checks the history computed so far, unless the result is cached or a check is in progress.
 *
 * @param isAsked - Whether the user requested the check, which restarts a canceled or failed one.
 */
export async function judgeRun(isAsked = false): Promise<void> {
  const { data, info, done, budget } = runNow();
  if (data === undefined || info?.historyModel === undefined || data.history.length === 0) return;
  const before = known.get(data);
  const isUnderWay = before?.phase === "judging" && useLevelsStore.getState().data === data;
  // Let an interim check finish while the run grows. The final check starts when the run ends.
  if (isUnderWay && !done && budget === undefined) return;
  if (before !== undefined && !isAsked && isEnough(before, data.history.length)) {
    if (isUnderWay) return;
    if (before.phase !== "judging") return useLevelsStore.setState({ data, levels: before });
  }
  end();
  const mine = turn;
  worker = startJudge();
  try {
    await judgeLevels(data, info.historyModel, () => mine === turn);
  } catch {
    if (mine === turn) amend(data, { phase: "failed" });
  }
  if (mine === turn) end();
}

/** Cancels the check immediately and keeps the results so far. */
export function stopJudging(): void {
  const { data, levels } = useLevelsStore.getState();
  end();
  if (data !== undefined && levels?.phase === "judging") amend(data, { phase: "stopped" });
}

function end(): void {
  turn++;
  worker?.stop();
  worker = undefined;
}

function isEnough(before: RunLevels, entries: number): boolean {
  return before.phase === "stopped" || before.phase === "failed" || before.entries === entries;
}

async function judgeLevels(data: RunData, model: string, isWanted: () => boolean): Promise<void> {
  const { api: judge, death } = worker!;
  const answered = <T>(question: Promise<T>): Promise<T> => Promise.race([question, death]);
  const startMs = performance.now();
  const begun = beginning(data);
  const { entries, family } = begun;
  put(data, begun);
  await answered(judge.begin(model, callersOf(data)));
  for (let from = 0; from < entries; from += PORTION)
    await answered(judge.add(data.history.slice(from, Math.min(entries, from + PORTION))));
  for (;;) {
    const { results, anomalies } = known.get(data)!;
    const judging = nextToJudge(family, results);
    if (judging === undefined) break;
    amend(data, { judging });
    const report = await answered(judge.judge([judging]));
    if (!isWanted()) return;
    amend(data, {
      results: withWhatFollows(family, { ...results, ...report.results }),
      anomalies: Array.from(new Set([...anomalies, ...(report.anomalies ?? [])])).sort(),
      tookMs: performance.now() - startMs,
    });
  }
  amend(data, { phase: "done" });
}

function beginning(data: RunData): RunLevels {
  return {
    entries: data.history.length,
    operations: data.operations.all.length,
    family: familyOf(data),
    results: {},
    anomalies: [],
    phase: "judging",
    tookMs: 0,
  };
}

/** A workload issues either transactions or single operations. */
function familyOf(data: RunData): Family {
  return data.operations.all[0]?.f === "txn" ? "transactions" : "objects";
}

function callersOf(data: RunData): Record<number, string> {
  const names = runNow().info?.nodes.map(({ name }) => name) ?? [];
  const callers: Record<number, string> = {};
  for (const { process, node } of data.operations.all)
    callers[process] ??= `${data.operations.hasSeveral(node) ? `process ${process} of ` : ""}${names[node]}`;
  return callers;
}

function put(data: RunData, levels: RunLevels): void {
  known.set(data, levels);
  useLevelsStore.setState({ data, levels });
}

function amend(data: RunData, change: Partial<RunLevels>): void {
  const before = known.get(data);
  if (before !== undefined) put(data, { ...before, ...change });
}
