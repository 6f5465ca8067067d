import type { InputError } from "../../base/index.ts";
import {
  csvHeader,
  csvRows,
  parquetTable,
  rowObject,
  ROWS_PER_BATCH,
  unitsOf,
  type ReadySweep,
  type ResultRecord,
  type SweepColumns,
  type SweepRow,
} from "../../experiments/index.ts";
import { pollSignals } from "../cancellation.ts";
import { IoError } from "../io-error.ts";
import { AtomicFile } from "../output/atomic-file.ts";
import type { ResultDigest } from "./result-digest.ts";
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

/** Streams the rows of a sweep as CSV or as one JSON object. Writes to stdout if there is no target file. */
export class RowSink {
  readonly #columns: SweepColumns;
  readonly #record: ResultRecord;
  readonly #json: boolean;
  readonly #target: AtomicFile | undefined;
  #isFirst = true;

  constructor(columns: SweepColumns, record: ResultRecord, json: boolean, target?: AtomicFile) {
    this.#columns = columns;
    this.#record = record;
    this.#json = json;
    this.#target = target;
  }

  write(rows: readonly SweepRow[]): void {
    const lines = this.#json
      ? rows.map((row) => JSON.stringify(rowObject(this.#columns, row)))
      : csvRows(this.#columns, rows).map((line) => `${line}\n`);
    const text = lines.map((line) => this.#prefix() + line).join("");
    if (text !== "") this.#emit(text);
  }

  /** Completes the output after the last row. JSON ends with the digest, which is unknown while rows are streamed. */
  close(digest?: ResultDigest): void {
    if (this.#isFirst) this.#emit(this.#prefix());
    if (this.#json) this.#emit(digest === undefined ? "]}\n" : `],"digest":${JSON.stringify(digest)}}\n`);
    this.#target?.finish();
  }

  /**
   * If JSON output has already started, appends the input errors and closes the JSON object. Returns whether it did so.
   */
  fail(errors: readonly InputError[]): boolean {
    if (!this.#json || this.#isFirst) return false;
    this.#emit(`],"errors":${JSON.stringify(errors)}}\n`);
    return true;
  }

  #prefix(): string {
    const isFirst = this.#isFirst;
    this.#isFirst = false;
    if (!isFirst) return this.#json ? "," : "";
    if (!this.#json) return `${csvHeader(this.#columns)}\n`;
    return JSON.stringify({ ...this.#record, units: unitsOf(this.#columns), rows: [] }).slice(
      0,
      -"]}".length,
    );
  }

  #emit(text: string): void {
    if (this.#target === undefined) process.stdout.write(text);
    else this.#target.write(text);
  }
}

/** An iterator over previously computed rows. */
export interface KnownRows {
  /** Returns the next row, or undefined at the end. */
  next(): SweepRow | undefined;
}

/** Returns the next rows up to the given limit, or fewer at the end. */
export function takeRows(known: KnownRows | undefined, limit: number): SweepRow[] {
  const rows: SweepRow[] = [];
  while (rows.length < limit) {
    const row = known?.next();
    if (row === undefined) break;
    rows.push(row);
  }
  return rows;
}
