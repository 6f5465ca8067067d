import { createRun, parseScenario } from "../../src/scenario/index.ts";
import {
  createSession,
  RunData,
  type Change,
  type Progress,
  type RunInfo,
  type SessionApi,
} from "../../src/session/index.ts";

/** A 4 s scenario with three Raft nodes, two clients and one crash. It has a few thousand events. */
export const smallText = `lightcone: 2
title: A small cluster
concept: consensus
cluster: { nodes: 3, program: raft }
network: { latency: "lognormal(2ms, 0.3)" }
workload: { clients: 2, rate: 40/s, keys: 2 }
faults:
  - { at: 1s, crash: n1, for: 300ms }
run: { until: 4s }
params:
  loss: { path: network.loss, range: [0, 0.3] }
`;

/** Opens the small scenario with frequent checkpoints, so that an edit in the middle of the run can reuse a prefix. */
export async function openSmallSession(
  maxRetainedEvents?: number,
): Promise<{ session: SessionApi; info: RunInfo }> {
  const keeping = { interval: 37, ...(maxRetainedEvents === undefined ? {} : { maxRetainedEvents }) };
  // Each reading of the clock takes 1 ms, so the progress of `advance` does not depend on the machine's speed.
  let nowMs = 0;
  const session = createSession(() => nowMs++, keeping);
  const opened = await session.open({ file: "small.yaml", text: smallText, seed: "7" });
  if (!opened.ok) throw new Error(opened.error.map((error) => error.problem).join());
  return { session, info: opened.value };
}

/**
 * Advances a branch to its end, as the web app does. Returns the record count, the record times and the last progress
 * report.
 */
export async function finish(
  session: SessionApi,
  branch?: number,
): Promise<{ records: number; last: Progress; times: number[] }> {
  let records = 0;
  const times: number[] = [];
  for (;;) {
    const progress = await session.advance(5, branch);
    records += progress.columns.count;
    times.push(...progress.columns.timeUs);
    if (progress.done || progress.budget !== undefined) return { records, last: progress, times };
  }
}

/** Runs a scenario to its end, and collects the data that the views use. */
export async function runToEnd(text: string, set: [string, string][] = []) {
  const session = createSession(() => performance.now());
  const opened = await session.open({ file: "facts.yaml", text, set });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const info = opened.value;
  const data = new RunData(info);
  for (let done = false; !done;) {
    const progress = await session.advance(50);
    data.append(progress);
    done = progress.done;
  }
  data.samples?.append(await session.samples(0));
  return { session, info, data };
}

/** Applies an edit, and throws if it is rejected. */
export async function applyValidEdit(session: SessionApi, change: Change): Promise<RunInfo> {
  const result = await session.edit(change);
  if (!result.ok) throw new Error(result.error[0]!.problem);
  return result.value;
}

/** Returns the fingerprint of a fresh run of a scenario. */
export function fingerprintOf(scenarioText: string, seed = "7"): string {
  const parsed = parseScenario(scenarioText, "small.yaml");
  if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
  const run = createRun(parsed.value, { seed });
  run.advance();
  return run.result().fingerprint;
}

/** The data that the web app accumulates for a branch from the engine's progress reports. */
export interface CollectedBranchData {
  readonly columns: (readonly number[])[];
  readonly notes: Progress["notes"][number][];
  readonly history: Progress["history"][number][];
}

/**
 * Runs a branch to its end and accumulates its data. `before` is the data of the parent branch, whose prefix is reused.
 */
export async function collectBranchData(
  session: SessionApi,
  info: RunInfo,
  before?: CollectedBranchData,
): Promise<CollectedBranchData> {
  const known: CollectedBranchData = {
    columns: before?.columns.slice(0, info.keepRecords) ?? [],
    notes: before?.notes.slice(0, info.keepNotes) ?? [],
    history: before?.history.slice(0, info.keepHistory) ?? [],
  };
  for (;;) {
    const progress = await session.advance(5, info.branch);
    const { columns } = progress;
    for (let at = 0; at < columns.count; at++) {
      known.columns.push([
        columns.timeUs[at]!,
        columns.kind[at]!,
        columns.node[at]!,
        columns.peer[at]!,
        columns.tag[at]!,
        columns.cause[at]!,
      ]);
    }
    known.notes.push(...progress.notes);
    known.history.push(...progress.history);
    if (progress.done || progress.budget !== undefined) return known;
  }
}
