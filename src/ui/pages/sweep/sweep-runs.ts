import {
  addRow,
  combinationsOf,
  createCell,
  RunWarnings,
  summarizeCell,
  type CellSummary,
  type SweepColumns,
  type SweepJob,
  type SweepRow,
  type SweepSet,
  type Variations,
} from "../../../experiments/index.ts";

/** Every combination of values, run with seeds 1, 2, 3, and so on, as in `lightcone sweep`. */
export interface SweepPlan {
  readonly vary: Variations;
  readonly seeds: number;
  /** Metrics to measure in addition to the scenario's own. */
  readonly metrics?: readonly string[];
}

/**
 * Cumulative number of seeds per combination after each round. Every combination gets 2 seeds before any gets 16, so
 * the charts start coarse and then refine.
 */
const ROUNDS = [2, 16, 256, Infinity];

const CONFIDENCE = 0.95;

/** The completed runs of a sweep. Runs may be added in any order. */
export class SweepRuns {
  readonly points: readonly SweepSet[];
  readonly seeds: number;
  readonly columns: SweepColumns;
  readonly runWarnings = new RunWarnings();
  /** Indexed by combination, then by seed. */
  readonly #rows: SweepRow[][];
  readonly #summaries: (CellSummary | undefined)[] = [];
  #done = 0;

  constructor({ vary, seeds }: SweepPlan, columns: SweepColumns) {
    this.points = combinationsOf(vary);
    this.seeds = seeds;
    this.columns = columns;
    this.#rows = this.points.map(() => []);
  }

  get done(): number {
    return this.#done;
  }

  get total(): number {
    return this.points.length * this.seeds;
  }

  /**
   * Returns the jobs that have no result yet, in batches to run one after another. The first batch has seeds 1 and 2 of
   * every combination, the next has seeds 3 to 16, and so on (see `ROUNDS`). Empty batches are omitted.
   */
  remainingJobs(): SweepJob[][] {
    return ROUNDS.map((end, round) =>
      this.points.flatMap((set, cell) => {
        const jobs: SweepJob[] = [];
        for (let seed = ROUNDS[round - 1] ?? 0; seed < Math.min(end, this.seeds); seed++)
          if (this.#rows[cell]![seed] === undefined)
            jobs.push({ index: cell * this.seeds + seed, seed: String(seed + 1), set });
        return jobs;
      }),
    ).filter((jobs) => jobs.length > 0);
  }

  /** Adds result rows, ignoring duplicates. */
  addRows(rows: readonly SweepRow[]): void {
    for (const row of rows) {
      const cell = Math.floor(row.index / this.seeds);
      const cellRows = this.#rows[cell]!;
      const seed = row.index % this.seeds;
      if (cellRows[seed] !== undefined) continue;
      // Each row from a worker has its own copy of the settings. Reuse a single object instead.
      cellRows[seed] = { ...row, set: this.points[cell]! };
      this.#summaries[cell] = undefined;
      this.runWarnings.take([row]);
      this.#done++;
    }
  }

  /** Returns the completed runs of a combination, ordered by seed. */
  rowsOf(cell: number): SweepRow[] {
    return this.#rows[cell]!.filter((row) => row !== undefined);
  }

  /** All completed runs, in the same order as the command-line output. */
  get rows(): SweepRow[] {
    return this.points.flatMap((_, cell) => this.rowsOf(cell));
  }

  summaryOf(index: number): CellSummary {
    const cached = this.#summaries[index];
    if (cached !== undefined) return cached;
    const cell = createCell(this.columns.results);
    for (const row of this.rowsOf(index)) addRow(cell, row);
    return (this.#summaries[index] = summarizeCell(cell, CONFIDENCE));
  }
}
