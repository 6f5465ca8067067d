import type { InputError } from "../../base/index.ts";
import {
  parquetTable,
  ROWS_PER_BATCH,
  type ReadySweep,
  type ResultRecord,
  type SweepRow,
} from "../../experiments/index.ts";
import { pollSignals } from "../cancellation.ts";
import { takeRows, type KnownRows } from "./known-rows.ts";
import { RowSink } from "./row-sink.ts";
import { IoError } from "../io-error.ts";
import { AtomicFile } from "../output/atomic-file.ts";
import { writeSidecar } from "./result-record.ts";

const EXTENSIONS = [".csv", ".json", ".parquet"];

/** Returns an error if the file extension does not select a table format. */
export function checkTableName(out: string): InputError | undefined {
  if (EXTENSIONS.some((extension) => out.endsWith(extension))) return undefined;
  const accepted = [`a name that ends in ${EXTENSIONS.join(", ")}`];
  const problem = "the output must be a CSV, JSON or Parquet file";
  return { file: "--out", line: 0, column: 0, problem, found: out, accepted };
}

/**
 * Writes the rows of a sweep to a file atomically.
 *
 * @param shouldStop - Called after each batch with its number of rows.
 * @returns False if `shouldStop` aborted the write, which leaves the file unchanged.
 */
export async function writeTable(
  out: string,
  { columns }: ReadySweep,
  record: ResultRecord,
  rows: KnownRows | undefined,
  shouldStop: (batchSize: number) => boolean,
): Promise<boolean> {
  const target = AtomicFile.open("--out", out);
  if (!target.ok) throw new IoError(target.error);
  let isStopped = false;
  async function* batches(): AsyncGenerator<readonly SweepRow[]> {
    for (let next = takeRows(rows, ROWS_PER_BATCH); next.length > 0; next = takeRows(rows, ROWS_PER_BATCH)) {
      yield next;
      await pollSignals();
      isStopped = shouldStop(next.length);
      if (isStopped) return;
    }
  }
  const sink = out.endsWith(".parquet")
    ? undefined
    : new RowSink(columns, record, out.endsWith(".json"), target.value);
  if (sink === undefined) target.value.write(await parquetTable(columns, batches(), record));
  else for await (const batch of batches()) sink.write(batch);
  if (isStopped) target.value.abandon();
  else if (sink === undefined) target.value.finish();
  else sink.close();
  if (!isStopped) writeSidecar(out, record);
  return !isStopped;
}
