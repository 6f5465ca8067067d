import type { InputError } from "../../base/index.ts";
import {
  RunWarnings,
  type Experiment,
  type MissedFaultRuns,
  type SweepRow,
  type SweepSource,
} from "../../experiments/index.ts";
import { formatWarnings } from "../output/abridge.ts";
import { Ending, isOutOfMemory, type Ended } from "../cancellation.ts";
import type { ExitCode } from "../exit-code.ts";
import { EXIT, exitCodeOf, worse } from "../exit-code.ts";
import { tell } from "../output/print.ts";
import { Progress } from "../output/progress.ts";
import type { Executor } from "./executor.ts";
import type { RowsReader } from "../results/rows-file.ts";
import { runJobs } from "./run-jobs.ts";
import { startThreads } from "./threads.ts";

/** How an experiment ended. Its findings are reported separately. */
export interface Conducted {
  /** Input errors that stopped the experiment. */
  readonly errors?: readonly InputError[];
  /** The reason for stopping early, or undefined if the experiment completed. */
  readonly ended?: Ended;
  readonly wallMs: number;
  /** The exit code of the worst run. */
  readonly code: ExitCode;
  readonly missedFaultRuns: MissedFaultRuns | undefined;
}

export interface Means {
  /** Number of worker threads. Ignored if `executor` is set. */
  readonly workers: number;
  /** The executor to use. It is closed when the experiment ends. */
  readonly executor?: Executor | undefined;
  readonly forMs?: number | undefined;
  /** Stored rows of the first runs, which are not computed again. */
  readonly known?: RowsReader | undefined;
  /** Called with newly computed rows, in run order. */
  readonly onRows?: ((rows: readonly SweepRow[]) => void) | undefined;
}

/**
 * Runs an experiment and displays progress. Stops early on the wall-clock limit, on Ctrl+C, or if a worker runs out of
 * memory.
 */
export async function conduct(
  experiment: Experiment,
  source: SweepSource,
  { workers, executor: given, forMs, known, onRows }: Means,
): Promise<Conducted> {
  const startMs = performance.now();
  const ending = new Ending<Ended>(forMs);
  const progress = new Progress();
  const executor = given ?? startThreads(Math.max(1, Math.min(workers, experiment.progress.expected)));
  void executor.gone?.then(() => ending.end("disconnected"));
  const found = new RunWarnings();
  let errors: readonly InputError[] | undefined;
  let code: ExitCode = EXIT.valid;
  try {
    for (
      let jobs = experiment.next();
      jobs.length > 0 && errors === undefined && ending.why === undefined;
      jobs = experiment.next()
    ) {
      const rows = known?.take(jobs) ?? [];
      for (const { verdict } of rows) code = worse(code, exitCodeOf(verdict));
      const first = rows.length;
      const between = (from: number, until: number): typeof jobs => jobs.slice(first + from, first + until);
      const before = experiment.progress;
      const take = (more: readonly SweepRow[]): void => {
        onRows?.(more);
        for (const row of more) {
          rows.push(row);
          code = worse(code, exitCodeOf(row.verdict));
        }
        const done = before.runs + rows.length;
        progress.update(done, Math.max(done, before.expected), "runs", done);
      };
      const count = jobs.length - first;
      try {
        errors = await runJobs({ source, count, between }, executor, take, ending.reached);
      } catch (error) {
        if (!isOutOfMemory(error)) throw error;
        ending.end("memory");
      }
      experiment.take(rows);
      found.take(rows);
    }
    if (errors === undefined && ending.why === undefined) known?.expectEnd();
  } finally {
    progress.end();
    ending.forget();
    await executor.close();
  }
  if (errors === undefined) for (const line of formatWarnings(found.warnings())) tell(line, true);
  return {
    ...(errors === undefined ? {} : { errors }),
    ...(ending.why === undefined ? {} : { ended: ending.why }),
    wallMs: Math.round(performance.now() - startMs),
    code,
    missedFaultRuns: found.missedFaultRuns,
  };
}
