import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { Tinypool } from "tinypool";
import { shellQuote } from "../../src/base/index.ts";
import {
  fixedExperiment,
  planSweep,
  runExperiment,
  scenarioJobs,
  type BatchResult,
  type SweepJob,
  type SweepRow,
} from "../../src/experiments/index.ts";
import { bundle, type Bundle } from "./bundle.ts";

/** One invocation of `lightcone sweep`: a scenario, its settings, and the seeds 1 to `seeds`. */
export interface Sweep {
  readonly file: string;
  readonly set: readonly (readonly [path: string, value: string])[];
  readonly seeds: number;
}

/** Runs sweeps on all cores, using the worker of `lightcone sweep`. Call `close` when done. */
export class Sweeper {
  readonly #pool: Tinypool;
  readonly #worker: Bundle;

  private constructor(worker: Bundle) {
    const threads = availableParallelism();
    this.#worker = worker;
    this.#pool = new Tinypool({ filename: worker.url, minThreads: threads, maxThreads: threads });
  }

  static async create(): Promise<Sweeper> {
    return new Sweeper(await bundle("experiment", "workers/experiment.node.ts"));
  }

  async run({ file, set, seeds }: Sweep): Promise<SweepRow[]> {
    const type = scenarioJobs({ file, text: readFileSync(file, "utf8"), set });
    const jobs = planSweep(
      [],
      Array.from({ length: seeds }, (_, index) => String(index + 1)),
    );
    const executor = {
      concurrency: availableParallelism(),
      run: (batch: readonly SweepJob[]) =>
        this.#pool.run({ type, jobs: batch }) as Promise<BatchResult<SweepRow>>,
    };
    const rows: SweepRow[] = [];
    await runExperiment(fixedExperiment([jobs]), executor, {
      onResults(results) {
        for (const row of results) rows.push(row);
      },
    });
    return rows;
  }

  async close(): Promise<void> {
    await this.#pool.destroy();
    this.#worker.remove();
  }
}

/** Returns the CLI command that produces the same rows. */
export function commandOf({ file, set, seeds }: Sweep): string {
  const settings = set.map(([path, value]) => ` --set ${shellQuote(`${path}=${value}`)}`).join("");
  return `npx lightcone sweep ${file}${settings} --seeds ${seeds}`;
}
