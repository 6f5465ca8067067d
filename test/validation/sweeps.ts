import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { Tinypool } from "tinypool";
import { shellQuote } from "../../src/base/index.ts";
import { planSweep, type SweepJob, type SweepRow, type SweepSource } from "../../src/experiments/index.ts";
import { bundle, type Bundle } from "./bundle.ts";

/** One invocation of `lightcone sweep`: a scenario, its settings, and the seeds 1 to `seeds`. */
export interface Sweep {
  readonly file: string;
  readonly set: readonly (readonly [path: string, value: string])[];
  readonly seeds: number;
}

/** Maximum number of runs per batch sent to a thread. */
const BATCH = 250;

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
    return new Sweeper(await bundle("sweep", "workers/sweep.node.ts"));
  }

  async run({ file, set, seeds }: Sweep): Promise<SweepRow[]> {
    const source: SweepSource = { file, text: readFileSync(file, "utf8"), set };
    const jobs = planSweep(
      [],
      Array.from({ length: seeds }, (_, index) => String(index + 1)),
    );
    const size = Math.min(BATCH, Math.ceil(jobs.length / availableParallelism()));
    const batches: SweepJob[][] = [];
    for (let at = 0; at < jobs.length; at += size) batches.push(jobs.slice(at, at + size));
    type Answer = { ok: true; value: SweepRow[] } | { ok: false; error: readonly { problem: string }[] };
    const answers = await Promise.all(
      batches.map((batch) => this.#pool.run({ source, jobs: batch }) as Promise<Answer>),
    );
    return answers.flatMap((answer) => {
      if (!answer.ok) throw new Error(`${file}: ${answer.error.map(({ problem }) => problem).join("; ")}`);
      return answer.value;
    });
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
