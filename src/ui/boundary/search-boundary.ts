import {
  BoundarySearch,
  COMES_BACK,
  conditionSettings,
  hasHeld,
  rangeValue,
  readCondition,
  USUAL_SHARE,
  type BoundaryResult,
  type LoadQuestion,
  type SweepJob,
  type SweepRow,
  type SweepSource,
} from "../../experiments/index.ts";
import type { Crew } from "../laboratory/crew.ts";

/** One run of the search. */
export interface TriedRun {
  readonly at: number;
  readonly seed: string;
  /** Whether it came back; undefined where it was too short to tell. */
  readonly didHold: boolean | undefined;
  /** The value of `run.until` if the run had to be extended. */
  readonly extendedTo?: string;
}

export interface BoundarySoFar {
  /** In the order in which they ended. */
  readonly runs: readonly TriedRun[];
  readonly expected: number;
  /** After the last look. */
  readonly result?: BoundaryResult;
  /** There are no more runs to come for it. */
  readonly isSettled: boolean;
  /** The least load that is too much without any fault; Infinity where none was found. Known at the very end. */
  readonly tooMuch?: number;
}

/** The rows of runs that were computed before, by `keyOf`. */
export type KnownRows = Map<string, SweepRow>;

/** Wider than the command line's: somebody waits for the answer. */
export const PRECISION = 0.05;
export const MOST_RUNS = 600;

/** Searches for the load up to which the runs of a document come back by themselves: the same runs as `lightcone boundary`. */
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
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next()) {
    const rows = await runAll(crew, asked, jobs, known, (row) =>
      tell({ runs: [...soFar.runs, toTried(row)] }),
    );
    search.take(rows);
    tell({ expected: search.progress.expected, result: search.result() });
  }
  tell({ isSettled: true });
  const { kind, holds, point = 0 } = search.result();
  const isDownAbove = (kind === "found" && holds === "up-to") || kind === "nowhere";
  if (isDownAbove) tell({ tooMuch: await leastTooMuch(crew, source, question, known, point) });
}

function toTried(row: SweepRow): TriedRun {
  return {
    at: Number.parseFloat(row.set[0]![1]),
    seed: row.seed,
    didHold: hasHeld(COMES_BACK, row),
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

/** Loads that are tried at once, and how near the answer is, relative to it. */
const AT_ONCE = 4;
const NEAR = 0.05;

/**
 * The least load that is not served when nothing goes wrong at all, from `low` up to twice the range; one run a value, for far from
 * the capacity all runs agree. Infinity where there is none.
 */
async function leastTooMuch(
  crew: Crew,
  source: SweepSource,
  { vary: [parameter, range], unharmed, untilUs }: LoadQuestion,
  known: KnownRows,
  low: number,
): Promise<number> {
  if (unharmed === undefined) return Infinity;
  const condition = readCondition(`comes-back from ${untilUs / 2e6}s`);
  const calm = { ...source, set: [...source.set, ...unharmed, ...conditionSettings(condition)] };
  let [served, refused] = [low, Infinity];
  let top = 2 * range.high;
  while (refused - served > NEAR * refused || refused === Infinity) {
    const step = (top - served) / AT_ONCE;
    const values = Array.from({ length: AT_ONCE }, (_, index) => served + (index + 1) * step);
    const jobs = values.map((value, index): SweepJob => ({
      index,
      seed: "1",
      set: [[parameter, rangeValue(range, Math.round(value))]],
    }));
    const rows = await runAll(crew, calm, jobs, known);
    const first = rows.findIndex((row) => hasHeld(condition, row) === false);
    if (first < 0) return Infinity;
    served = values[first - 1] ?? served;
    top = refused = values[first]!;
  }
  return refused;
}
