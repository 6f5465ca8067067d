import { Option, type Command } from "commander";
import { readySweep, ROWS_PER_BATCH, RunWarnings, type SweepRow } from "../../../experiments/index.ts";
import { formatWarnings } from "../../output/abridge.ts";
import { STOP_REASON_TEXT, pollSignals, withCancellation, type Cancellation } from "../../cancellation.ts";
import { EXIT, exitCodeOf, worstExitCode, type ExitCode } from "../../exit-code.ts";
import { checkTableName, RowSink, takeRows, writeTable } from "../../results/write-table.ts";
import { printInputErrors, printJson, printLine } from "../../output/print.ts";
import { reportSweep } from "./format-sweep.ts";
import { ShardFiles } from "../../results/shard-files.ts";
import { jsonOption } from "../../options/common.ts";
import { recordOf } from "../../results/rows-file.ts";
import { digestResult } from "../../results/result-digest.ts";

interface MergeOptions {
  readonly out?: string;
  readonly rows?: boolean;
  readonly json?: boolean;
}

export function defineMerge(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Combine the files that `lightcone sweep --shard` wrote, and print the result of the whole sweep.",
    )
    .argument("<files...>", "One file per shard")
    .option("--out <file>", "Write one row per run to a .csv, .json or .parquet file")
    .addOption(new Option("--rows", "Print one row per run as CSV, or as JSON with --json").conflicts("out"))
    .addOption(jsonOption())
    .action(async (files: string[], options: MergeOptions) =>
      exit(await withCancellation((cancellation) => merge(files, options, cancellation))),
    );
}

async function merge(
  files: readonly string[],
  { out, rows = false, json = false }: MergeOptions,
  cancellation: Cancellation,
): Promise<ExitCode> {
  const nameError = out === undefined ? undefined : checkTableName(out);
  if (nameError !== undefined) return printInputErrors([nameError], json);
  const shards = await cancellation.startUp(() => ShardFiles.open(files));
  if (!shards.ok) return printInputErrors(shards.error, json);
  const { source, question } = shards.value.header;
  const record = recordOf(shards.value.header);
  const prepared = await cancellation.startUp(() => readySweep(source, question));
  if (!prepared.ok) return printInputErrors(prepared.error, json);
  const { columns, cells } = prepared.value;
  const sink = rows ? new RowSink(columns, record, json) : undefined;
  const shardRows = shards.value.rows();
  const stop = (): ExitCode => {
    sink?.close(null);
    printLine(
      `Stopped ${STOP_REASON_TEXT.interrupted}: the merge is incomplete, and no file was changed.`,
      true,
    );
    if (json && !rows) printJson({ verdict: "unknown", ended: cancellation.why });
    return EXIT.unknown;
  };
  const runWarnings = new RunWarnings();
  let code: ExitCode = EXIT.valid;
  for (let jobs = cells.next(); jobs.length > 0; jobs = cells.next()) {
    const computed: SweepRow[] = [];
    for (let left = jobs.length; left > 0; left -= ROWS_PER_BATCH) {
      const batch = takeRows(shardRows, Math.min(left, ROWS_PER_BATCH));
      sink?.write(batch);
      computed.push(...batch);
      await pollSignals();
      if (cancellation.why !== undefined) return stop();
    }
    cells.take(computed);
    runWarnings.take(computed);
    for (const { verdict } of computed) code = worstExitCode(code, exitCodeOf(verdict));
  }
  const digest = digestResult([cells.result(), cells.fingerprints], true);
  sink?.close(digest);
  if (
    out !== undefined &&
    !(await writeTable(
      out,
      prepared.value,
      { ...record, digest },
      shards.value.rows(),
      () => cancellation.why !== undefined,
    ))
  )
    return stop();
  for (const line of formatWarnings(runWarnings.warnings())) printLine(line, true);
  return reportSweep(
    prepared.value,
    question,
    { ...record, digest },
    { code, skippedFaultRuns: runWarnings.skippedFaultRuns },
    { rows, json },
  );
}
