import type { InputError } from "../../base/index.ts";
import {
  RunWarnings,
  type Experiment,
  type SkippedFaultRuns,
  type SweepRow,
  type SweepSource,
} from "../../experiments/index.ts";
import { formatWarnings } from "../output/abridge.ts";
import { Cancellation, isOutOfMemory, type StopReason } from "../cancellation.ts";
import type { ExitCode } from "../exit-code.ts";
import { EXIT, exitCodeOf, worstExitCode } from "../exit-code.ts";
import { printLine } from "../output/print.ts";
import { Progress } from "../output/progress.ts";
import type { Executor } from "./executor.ts";
import type { RowsReader } from "../results/rows-file.ts";
import { runJobs } from "./run-jobs.ts";
import { startThreads } from "./threads.ts";

/** How an experiment ended. Its findings are reported separately. */
export interface ExperimentOutcome {
  /** Input errors that stopped the experiment. */
  readonly errors?: readonly InputError[];
  /** The reason for stopping early, or undefined if the experiment completed. */
  readonly ended?: StopReason;
  readonly wallMs: number;
  /** The exit code of the worst run. */
  readonly code: ExitCode;
  readonly skippedFaultRuns: SkippedFaultRuns | undefined;
}

export interface ExecutionOptions {
  /** Number of worker threads. Ignored if `executor` is set. */
  readonly workers: number;
  /** The executor to use. It is closed when the experiment ends. */
  readonly executor?: Executor | undefined;
  readonly forMs?: number | undefined;
  /** The rows of runs that already finished, when a sweep is resumed. Those runs are not computed again. */
  readonly known?: RowsReader | undefined;
  /** Called with newly computed rows, in run order. */
  readonly onRows?: ((rows: readonly SweepRow[]) => void) | undefined;
}

/**
 * Runs an experiment and displays progress. Stops early on the wall-clock limit, on Ctrl+C, or if a worker runs out of
 * memory.
 */
export async function runExperiment(
  experiment: Experiment,
  source: SweepSource,
  { workers, executor: given, forMs, known, onRows }: ExecutionOptions,
): Promise<ExperimentOutcome> {
  const startMs = performance.now();
  const cancellation = new Cancellation<StopReason>(forMs);
  const progress = new Progress();
  const executor = given ?? startThreads(Math.max(1, Math.min(workers, experiment.progress.expected)));
  void executor.gone?.then(() => cancellation.end("disconnected"));
  const found = new RunWarnings();
  let errors: readonly InputError[] | undefined;
  let code: ExitCode = EXIT.valid;
  try {
    for (
      let jobs = experiment.next();
      jobs.length > 0 && errors === undefined && cancellation.why === undefined;
      jobs = experiment.next()
    ) {
      const rows = known?.take(jobs) ?? [];
      for (const { verdict } of rows) code = worstExitCode(code, exitCodeOf(verdict));
      const first = rows.length;
      const between = (from: number, until: number): typeof jobs => jobs.slice(first + from, first + until);
      const before = experiment.progress;
      const take = (more: readonly SweepRow[]): void => {
        onRows?.(more);
        for (const row of more) {
          rows.push(row);
          code = worstExitCode(code, exitCodeOf(row.verdict));
        }
        const done = before.runs + rows.length;
        progress.update(done, Math.max(done, before.expected), "runs", done);
      };
      const count = jobs.length - first;
      try {
        errors = await runJobs({ source, count, between }, executor, take, cancellation.reached);
      } catch (error) {
        if (!isOutOfMemory(error)) throw error;
        cancellation.end("memory");
      }
      experiment.take(rows);
      found.take(rows);
    }
    if (errors === undefined && cancellation.why === undefined) known?.expectEnd();
  } finally {
    progress.end();
    cancellation.dispose();
    await executor.close();
  }
  if (errors === undefined) for (const line of formatWarnings(found.warnings())) printLine(line, true);
  return {
    ...(errors === undefined ? {} : { errors }),
    ...(cancellation.why === undefined ? {} : { ended: cancellation.why }),
    wallMs: Math.round(performance.now() - startMs),
    code,
    skippedFaultRuns: found.skippedFaultRuns,
  };
}
