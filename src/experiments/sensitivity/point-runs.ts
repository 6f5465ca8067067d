import { isCensored } from "../../scenario/index.ts";
import { observedValue } from "../sweep/cell.ts";
import type { SweepJob, SweepRow, SweepSet } from "../sweep/sweep.ts";

/** Maximum number of runs per batch. Their rows are held in memory. */
const MAX_BATCH = 5_000;

/**
 * An experimental design that consists of equally sized blocks of parameter points. Points in a block share their
 * seeds, and different blocks use different seeds.
 */
export interface BlockDesign {
  readonly blocks: number;
  readonly pointsPerBlock: number;
  /**
   * Number of independent measurements of each parameter combination (point). All runs of a combination are
   * consecutive, so its scenario is parsed only once.
   */
  readonly replicates: number;
  /** Number of runs, each with its own seed, that are averaged into one measurement of a metric. */
  readonly seeds: number;
  readonly firstSeed: number;
  readonly pointsOf: (block: number) => readonly SweepSet[];
}

/**
 * Runs the parameter combinations (points) that a `BlockDesign` lists. For each combination, averages every metric over
 * runs with different seeds.
 */
export class PointRuns {
  readonly #design: BlockDesign;
  /**
   * For each metric, the running totals from which `meansOf` computes the means, as `sums[i] / counts[i]`. Each mean is
   * taken over `seeds` consecutive runs of one parameter combination. For example, if `seeds` is 3, `sums[0]` adds up
   * runs 0 to 2, and `sums[1]` adds up runs 3 to 5.
   */
  readonly #metrics: ReadonlyMap<string, { readonly sums: number[]; readonly counts: number[] }>;
  #done = 0;

  constructor(design: BlockDesign, metrics: readonly string[]) {
    this.#design = design;
    this.#metrics = new Map(metrics.map((name) => [name, { sums: [], counts: [] }]));
  }

  get count(): number {
    return this.#design.blocks * this.#runsPerBlock;
  }

  get isComplete(): boolean {
    return this.#done === this.count;
  }

  get #runsPerBlock(): number {
    const { pointsPerBlock, replicates, seeds } = this.#design;
    return pointsPerBlock * replicates * seeds;
  }

  /** Returns the next runs, numbered from `firstIndex`, or an empty list when all are done. */
  next(firstIndex: number): SweepJob[] {
    const { firstSeed, pointsOf } = this.#design;
    const seeds = this.#design.seeds * this.#design.replicates;
    let points: readonly SweepSet[] = [];
    return Array.from({ length: Math.min(MAX_BATCH, this.count - this.#done) }, (_, index) => {
      const block = Math.floor((this.#done + index) / this.#runsPerBlock);
      const run = (this.#done + index) % this.#runsPerBlock;
      if (index === 0 || run === 0) points = pointsOf(block);
      const seed = String(firstSeed + block * seeds + (run % seeds));
      return { index: firstIndex + index, seed, set: points[Math.floor(run / seeds)]! };
    });
  }

  take(rows: readonly SweepRow[]): void {
    for (const row of rows) {
      const point = Math.floor(this.#done++ / this.#design.seeds);
      for (const [name, { sums, counts }] of this.#metrics) {
        const value = isCensored(row.coverage?.[name]) ? null : observedValue(row, { kind: "metric", name });
        sums[point] = (sums[point] ?? 0) + (value ?? 0);
        counts[point] = (counts[point] ?? 0) + (value === null ? 0 : 1);
      }
    }
  }

  /**
   * Returns the metric's means, with one array for each completed block of parameter combinations. Within a block, the
   * entry at `point * replicates + replicate` is one independent measurement of one combination.
   *
   * A mean is NaN if all of its runs were excluded because they stopped early, ended with too many requests in flight
   * or gave no value.
   */
  meansOf(metric: string): number[][] {
    const { sums, counts } = this.#metrics.get(metric)!;
    return this.#byBlock((point) => sums[point]! / counts[point]!);
  }

  /**
   * Returns the number of excluded runs, indexed like the result of `meansOf`. A run is excluded if it stopped early,
   * was censored or gave no value.
   */
  excludedOf(metric: string): number[][] {
    const { counts } = this.#metrics.get(metric)!;
    return this.#byBlock((point) => this.#design.seeds - counts[point]!);
  }

  #byBlock(valueAt: (point: number) => number): number[][] {
    const length = this.#runsPerBlock / this.#design.seeds;
    return Array.from({ length: Math.floor(this.#done / this.#runsPerBlock) }, (_, block) =>
      Array.from({ length }, (__, point) => valueAt(block * length + point)),
    );
  }
}
