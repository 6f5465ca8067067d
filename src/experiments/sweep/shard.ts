import type { Experiment } from "../experiment.ts";
import { countCombinations, planSweep, type SweepJob, type SweepRow, type Variations } from "./sweep.ts";

/**
 * One of several equal parts into which a sweep's runs are divided. For `--shard 2/4`, `number` is 2 and `of` is 4.
 * Numbers start at 1.
 */
export interface Shard {
  readonly number: number;
  readonly of: number;
}

/**
 * Number of the sweep's runs, across all shards, that are enumerated at a time. This shard executes its share of them
 * as one batch and holds their results in memory.
 */
const PLAN_BATCH_SIZE = 50_000;

/**
 * The runs of one shard. Runs are assigned round-robin in sweep order, so that each combination of values is spread
 * over all shards.
 */
export class ShardRuns implements Experiment {
  readonly #vary: Variations;
  readonly #seeds: readonly string[];
  readonly #shard: Shard;
  readonly #totalRuns: number;
  #planned = 0;
  #runs = 0;

  constructor(vary: Variations, seeds: number, shard: Shard) {
    this.#vary = vary;
    this.#seeds = Array.from({ length: seeds }, (_, index) => String(index + 1));
    this.#shard = shard;
    this.#totalRuns = countCombinations(vary) * seeds;
  }

  get progress(): Experiment["progress"] {
    return { runs: this.#runs, expected: runsOfShard(this.#totalRuns, this.#shard) };
  }

  next(): SweepJob[] {
    const { number, of } = this.#shard;
    let jobs: SweepJob[] = [];
    while (jobs.length === 0 && this.#planned < this.#totalRuns) {
      const until = Math.min(this.#totalRuns, this.#planned + PLAN_BATCH_SIZE);
      const planned = planSweep(this.#vary, this.#seeds, this.#planned, until);
      jobs = planned.filter(({ index }) => index % of === number - 1);
      this.#planned = until;
    }
    return jobs;
  }

  take(rows: readonly SweepRow[]): void {
    this.#runs += rows.length;
  }
}

/** Returns how many of a sweep's `totalRuns` runs belong to a shard. */
function runsOfShard(totalRuns: number, { number, of }: Shard): number {
  return Math.ceil((totalRuns - number + 1) / of);
}
