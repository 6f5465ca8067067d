import type { Experiment } from "../experiment.ts";
import {
  differencesBySeed,
  recordBySeed,
  type MeanDifference,
  type ValuesBySeed,
} from "./paired-differences.ts";
import { Replication, type ReplicationPlan, type ReplicationResult } from "./replication.ts";
import type { SweepColumns } from "./sweep-columns.ts";
import type { SweepJob, SweepRow, SweepSet } from "./sweep.ts";

export interface CellSweepPlan {
  /** The combinations of values. */
  readonly points: readonly SweepSet[];
  /** How often each combination of values is run. */
  readonly replication: ReplicationPlan;
  /** One of the values that vary: each combination is compared with the one that has this value and is equal otherwise. */
  readonly against?: readonly [path: string, value: string];
}

/** One combination of values. */
export interface CellResult extends ReplicationResult {
  readonly set: SweepSet;
  /** How it differs from another one, by metric; undefined where it is compared with none. */
  readonly difference?: Readonly<Record<string, MeanDifference>>;
}

interface SweptCell {
  readonly set: SweepSet;
  readonly replication: Replication;
  /** Kept only where combinations are compared. */
  readonly values?: ValuesBySeed;
}

/** Runs that are given out at once, at most: their rows wait in memory. */
const MOST_AT_ONCE = 50_000;

/**
 * Repeats every combination of values, each until its metrics are precise or as often as the plan says. All have the seeds 1, 2, 3, …:
 * they share their luck, so that differences between them show after fewer runs.
 */
export class CellSweep implements Experiment {
  readonly #plan: CellSweepPlan;
  readonly #cells: readonly SweptCell[];
  /** Those that may need more runs. */
  #open: readonly SweptCell[];
  /** The cell of each run that was given out last. */
  #placed: readonly SweptCell[] = [];
  #runs = 0;

  constructor(results: SweepColumns["results"], plan: CellSweepPlan) {
    const { points, replication, against } = plan;
    this.#plan = plan;
    this.#cells = points.map((set) => ({
      set,
      replication: new Replication(results, replication),
      ...(against === undefined ? {} : { values: new Map() }),
    }));
    this.#open = this.#cells;
  }

  get progress(): Experiment["progress"] {
    const expected = this.#cells.reduce((sum, { replication }) => sum + replication.progress.expected, 0);
    return { runs: this.#runs, expected };
  }

  next(): SweepJob[] {
    const jobs: SweepJob[] = [];
    const placed: SweptCell[] = [];
    const ended = new Set<SweptCell>();
    for (const cell of this.#open) {
      if (jobs.length === MOST_AT_ONCE) break;
      const more = cell.replication.next(MOST_AT_ONCE - jobs.length);
      if (more.length === 0) ended.add(cell);
      for (const { seed } of more) {
        jobs.push({ index: this.#runs + jobs.length, seed, set: cell.set });
        placed.push(cell);
      }
    }
    this.#open = this.#open.filter((cell) => !ended.has(cell));
    this.#placed = placed;
    return jobs;
  }

  take(rows: readonly SweepRow[]): void {
    this.#runs += rows.length;
    for (const [index, row] of rows.entries()) {
      const { replication, values } = this.#placed[index]!;
      replication.take([row]);
      if (values !== undefined) recordBySeed(values, row);
    }
  }

  result(): readonly CellResult[] {
    const results = this.#cells.map(({ set, replication }) => ({ set, ...replication.result() }));
    const comparedWith = this.#comparisons();
    return results.map((result, index) => {
      const other = comparedWith[index];
      if (other === undefined || other === index) return result;
      const [one, base] = [this.#cells[index]!.values!, this.#cells[other]!.values!];
      const told = Object.keys(result.metrics).filter((name) =>
        [result, results[other]!].every(({ metrics }) => metrics[name]!.tooFew === undefined),
      );
      const difference = differencesBySeed(base, one, told, result.confidence);
      for (const name of told)
        if ([result, results[other]!].some(({ metrics }) => metrics[name]!.isCensored))
          difference[name] = { pairs: difference[name]!.pairs, isCensored: true };
      return { ...result, difference };
    });
  }

  /** By index: the combination that has the value of `against` and is equal otherwise; undefined where there is none. */
  #comparisons(): readonly (number | undefined)[] {
    const { points, against } = this.#plan;
    if (against === undefined) return [];
    const indexes = new Map(points.map((set, index) => [JSON.stringify(set), index]));
    const [path] = against;
    return points.map((set) =>
      indexes.get(JSON.stringify(set.map((one) => (one[0] === path ? against : one)))),
    );
  }
}
