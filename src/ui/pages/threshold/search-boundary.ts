import {
  BoundarySearch,
  COMES_BACK,
  conditionSettings,
  hasHeld,
  RunWarnings,
  USUAL_SHARE,
  type BoundaryResult,
  type LoadQuestion,
  type MissedFaultRuns,
  type SweepJob,
  type SweepRow,
  type SweepSource,
} from "../../../experiments/index.ts";
import type { Crew } from "../../run/worker-pool/crew.ts";
import { findCapacity, type Capacity } from "./capacity.ts";

/** One run of the search. */
export interface TriedRun {
  readonly at: number;
  readonly seed: string;
  /** Whether the system recovered. Undefined if the run was too short to decide. */
  readonly didHold: boolean | undefined;
  /** Whether the run exceeded `run.budget`. */
  readonly hasStoppedEarly?: true;
  /** The value of `run.until` if the run had to be extended. */
  readonly extendedTo?: string;
}

export interface BoundarySoFar {
  /** In order of completion. */
  readonly runs: readonly TriedRun[];
  readonly expected: number;
  /** Accounts for all of `runs`. Undefined until the first batch has covered the range. */
  readonly result?: BoundaryResult;
  /** Whether the search has finished. */
  readonly isSettled: boolean;
  /** Present once the search has finished. */
  readonly warnings?: readonly string[];
  readonly missedFaultRuns?: MissedFaultRuns | undefined;
  /** Measured last, and only if the system does not recover at high loads. */
  readonly capacity?: Capacity;
}

/** Cached run results, keyed by settings and seed. */
export type KnownRows = Map<string, SweepRow>;

/** Coarser than the command-line default, to keep the UI interactive. */
export const PRECISION = 0.05;
export const MOST_RUNS = 600;

/** Searches for the load up to which the runs of a document come back by themselves: the same runs as `lightcone threshold`. */
export async function searchBoundary(
  crew: Crew,
  source: SweepSource,
  question: LoadQuestion,
  known: KnownRows,
  onNews: (soFar: BoundarySoFar) => void,
): Promise<void> {
  const [parameter, range] = question.vary;
  const search = new BoundarySearch({
    parameter,
    range,
    isWhole: false,
    condition: COMES_BACK,
    share: USUAL_SHARE,
    confidence: 0.95,
    precision: PRECISION,
    mostRuns: MOST_RUNS,
  });
  const asked = { ...source, set: [...source.set, ...conditionSettings(COMES_BACK)] };
  let soFar: BoundarySoFar = { runs: [], expected: search.progress.expected, isSettled: false };
  const tell = (news: Partial<BoundarySoFar>): void => onNews((soFar = { ...soFar, ...news }));
  const found = new RunWarnings();
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next()) {
    const rows = await runAll(crew, asked, jobs, known, (row) => {
      const runs = [...soFar.runs, toTried(row)];
      tell({ runs, ...(soFar.result && { result: search.result(runs.slice(search.progress.runs)) }) });
    });
    search.take(rows);
    found.take(rows);
    tell({ expected: search.progress.expected, result: search.result() });
  }
  tell({ isSettled: true, warnings: found.warnings(), missedFaultRuns: found.missedFaultRuns });
  const { kind, holds, point = 0 } = search.result();
  const isDownAbove = (kind === "found" && holds === "up-to") || kind === "nowhere";
  if (!isDownAbove) return;
  tell({
    capacity: await findCapacity(source, question, point, (faultFree, jobs) =>
      runAll(crew, faultFree, jobs, known),
    ),
  });
}

function toTried(row: SweepRow): TriedRun {
  return {
    at: Number.parseFloat(row.set[0]![1]),
    seed: row.seed,
    didHold: hasHeld(COMES_BACK, row),
    ...(row.budget === undefined ? {} : { hasStoppedEarly: true }),
    ...(row.extendedTo === undefined ? {} : { extendedTo: row.extendedTo }),
  };
}

function runAll(
  crew: Crew,
  source: SweepSource,
  jobs: readonly SweepJob[],
  known: KnownRows,
  onRow?: (row: SweepRow) => void,
): Promise<SweepRow[]> {
  return crew.doAll(
    jobs,
    async (api, job) => {
      const key = JSON.stringify([source.set, job.set, job.seed]);
      const row = known.get(key) ?? (await api.row(source, job));
      known.set(key, row);
      return row;
    },
    onRow,
  );
}
