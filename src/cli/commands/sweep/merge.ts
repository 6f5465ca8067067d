import { Option, type Command } from "commander";
import { readySweep, ROWS_PER_BATCH, RunWarnings, type SweepRow } from "../../../experiments/index.ts";
import { formatWarnings } from "../../output/abridge.ts";
import { ENDED_TEXT, pollSignals, withEnding, type Ending } from "../../cancellation.ts";
import { EXIT, exitCodeOf, worse, type ExitCode } from "../../exit-code.ts";
import { takeRows } from "../../results/known-rows.ts";
import { printInputErrors, printJson, tell } from "../../output/print.ts";
import { reportSweep } from "./report-sweep.ts";
import { RowSink } from "../../results/row-sink.ts";
import { ShardFiles } from "../../results/shard-files.ts";
import { checkTableName, writeTable } from "../../results/write-table.ts";
import { jsonOption } from "../../options/common.ts";
import { recordOf } from "../../results/rows-head.ts";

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
      exit(await withEnding((ending) => merge(files, options, ending))),
    );
}

async function merge(
  files: readonly string[],
  { out, rows = false, json = false }: MergeOptions,
  ending: Ending,
): Promise<ExitCode> {
  const misnamed = out === undefined ? undefined : checkTableName(out);
  if (misnamed !== undefined) return printInputErrors([misnamed], json);
  const shards = await ending.startUp(() => ShardFiles.open(files));
  if (!shards.ok) return printInputErrors(shards.error, json);
  const { source, question } = shards.value.head;
  const record = recordOf(shards.value.head);
  const prepared = await ending.startUp(() => readySweep(source, question));
  if (!prepared.ok) return printInputErrors(prepared.error, json);
  const { columns, cells } = prepared.value;
  const sink = rows ? new RowSink(columns, record, json) : undefined;
  const known = shards.value.rows();
  const stop = (): ExitCode => {
    sink?.close();
    tell(`Stopped ${ENDED_TEXT.interrupted}: the merge is incomplete, and no file was changed.`, true);
    if (json && !rows) printJson({ verdict: "unknown", ended: ending.why });
    return EXIT.unknown;
  };
  const found = new RunWarnings();
  let code: ExitCode = EXIT.valid;
  for (let jobs = cells.next(); jobs.length > 0; jobs = cells.next()) {
    const computed: SweepRow[] = [];
    for (let left = jobs.length; left > 0; left -= ROWS_PER_BATCH) {
      const batch = takeRows(known, Math.min(left, ROWS_PER_BATCH));
      sink?.write(batch);
      computed.push(...batch);
      await pollSignals();
      if (ending.why !== undefined) return stop();
    }
    cells.take(computed);
    found.take(computed);
    for (const { verdict } of computed) code = worse(code, exitCodeOf(verdict));
  }
  sink?.close();
  if (
    out !== undefined &&
    !(await writeTable(out, prepared.value, record, shards.value.rows(), () => ending.why !== undefined))
  )
    return stop();
  for (const line of formatWarnings(found.warnings())) tell(line, true);
  return reportSweep(
    prepared.value,
    question,
    record,
    { code, missedFaultRuns: found.missedFaultRuns },
    { rows, json },
  );
}
