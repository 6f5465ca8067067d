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

/** Every combination of values with the seeds 1, 2, 3, …, as `lightcone sweep` has it. */
export interface SweepPlan {
  readonly vary: Variations;
  readonly seeds: number;
  /** Measured beside those that the document names. */
  readonly metrics?: readonly string[];
}

/** Where the runs of a combination are interrupted for those of the next: the picture is rough first, then gets finer. */
const ROUNDS = [2, 16, 256, Infinity];

const CONFIDENCE = 0.95;

/** The runs of a sweep as far as they are done. Their order does not matter. */
export class SweepRuns {
  readonly points: readonly SweepSet[];
  readonly seeds: number;
  readonly columns: SweepColumns;
  readonly found = new RunWarnings();
  /** By combination, then by seed. */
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

  /** The runs that are missing, in parts of one combination each. */
  missing(): SweepJob[][] {
    return ROUNDS.flatMap((end, round) =>
      this.points.flatMap((set, cell) => {
        const jobs: SweepJob[] = [];
        for (let seed = ROUNDS[round - 1] ?? 0; seed < Math.min(end, this.seeds); seed++)
          if (this.#rows[cell]![seed] === undefined)
            jobs.push({ index: cell * this.seeds + seed, seed: String(seed + 1), set });
        return jobs.length === 0 ? [] : [jobs];
      }),
    );
  }

  /** Rows of its runs; one that is there already changes nothing. */
  take(rows: readonly SweepRow[]): void {
    for (const row of rows) {
      const cell = Math.floor(row.index / this.seeds);
      const own = this.#rows[cell]!;
      const seed = row.index % this.seeds;
      if (own[seed] !== undefined) continue;
      // Rows of a worker each have a copy of their settings.
      own[seed] = { ...row, set: this.points[cell]! };
      this.#summaries[cell] = undefined;
      this.found.take([row]);
      this.#done++;
    }
  }

  /** The runs of a combination that are done, by seed. */
  rowsOf(cell: number): SweepRow[] {
    return this.#rows[cell]!.filter((row) => row !== undefined);
  }

  /** All runs that are done, in the order of the command line's table. */
  get rows(): SweepRow[] {
    return this.points.flatMap((_, cell) => this.rowsOf(cell));
  }

  summaryOf(index: number): CellSummary {
    const known = this.#summaries[index];
    if (known !== undefined) return known;
    const cell = createCell(this.columns.results);
    for (const row of this.rowsOf(index)) addRow(cell, row);
    return (this.#summaries[index] = summarizeCell(cell, CONFIDENCE));
  }
}
