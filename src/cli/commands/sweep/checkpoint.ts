import { existsSync, renameSync, rmSync } from "node:fs";
import { pluralize, err, ok, type InputError, type Result } from "../../../base/index.ts";
import { ROWS_PER_BATCH, type ReadySweep, type SweepRow } from "../../../experiments/index.ts";
import { STOP_REASON_TEXT, Cancellation } from "../../cancellation.ts";
import { AtomicFile, checkPartialOverwrite, markPartial, unmarkPartial } from "../../output/atomic-file.ts";
import {
  differencesOf,
  isHeaderTruncated,
  isWrittenToEnd,
  recordOf,
  RowsReader,
  RowsWriter,
  type RowsHeader,
} from "../../results/rows-file.ts";
import { writeTable } from "../../results/write-table.ts";
import { IoError, toWriteError } from "../../io-error.ts";
import type { ResultDigest } from "../../results/result-digest.ts";

/**
 * Stores the rows of a running sweep in `NAME.resume`, next to its output file. The rows survive any interruption, and
 * `--resume` continues after the last one.
 */
export class SweepCheckpoint {
  readonly #out: string;
  readonly #header: RowsHeader;
  readonly #resumed: RowsReader | undefined;
  #writer: RowsWriter | undefined;

  private constructor(out: string, header: RowsHeader, resumed?: RowsReader) {
    this.#out = out;
    this.#header = header;
    this.#resumed = resumed;
  }

  /**
   * Opens the checkpoint for the output file `out`. With `resume`, continues from an existing checkpoint if there is
   * one.
   */
  static open(
    out: string,
    header: RowsHeader,
    resume: boolean,
  ): Result<SweepCheckpoint, readonly InputError[]> {
    const problem = AtomicFile.check("--out", out);
    if (problem !== undefined) return err([problem]);
    const file = checkpointPath(out);
    if (resume && existsSync(file) && isHeaderTruncated(file)) rmSync(file);
    if (!existsSync(file)) return ok(new SweepCheckpoint(out, header));
    if (!resume)
      return isWrittenToEnd(file) ? ok(new SweepCheckpoint(out, header)) : err([unfinishedSweepError(file)]);
    const resumed = RowsReader.open(file);
    if (!resumed.ok) return err([resumed.error]);
    const differences = differencesOf(resumed.value.header, header);
    const { number } = resumed.value.header.shard;
    if (number !== header.shard.number) differences.push(`shard ${number} instead of ${header.shard.number}`);
    if (differences.length > 0) return err([differentSweepError(file, differences)]);
    return ok(new SweepCheckpoint(out, header, resumed.value));
  }

  /** A reader for the rows that were stored before the sweep was resumed. Undefined for a new sweep. */
  get resumedRows(): RowsReader | undefined {
    return this.#resumed;
  }

  write(rows: readonly SweepRow[]): void {
    this.#try(() => this.#open().write(rows));
  }

  /**
   * Completes the checkpoint and renames it to the output file. Used for a shard, whose output has the same format as a
   * checkpoint.
   */
  finish(): void {
    this.#try(() => {
      this.#open().close(true);
      renameSync(checkpointPath(this.#out), this.#out);
    });
  }

  /**
   * Closes the checkpoint after the sweep reaches its time limit. `--resume` can continue from it.
   *
   * The file is marked as cleanly closed, which allows a new sweep to overwrite it. A checkpoint without that mark,
   * such as one left by Ctrl+C, is protected from overwriting.
   */
  closeAtTimeLimit(): void {
    if (this.runs > 0) this.#try(() => this.#open().close(true));
  }

  /**
   * Writes all stored rows to the output file as a table.
   *
   * After a termination signal such as Ctrl+C, writing is abandoned if it does not finish within `GRACE_MS`. A table
   * with fewer than `ROWS_PER_BATCH` rows is always written.
   *
   * @returns A message if the table was abandoned; undefined if it was written.
   * @throws DamagedRowsError if the checkpoint has lost rows. An existing table is then left unchanged.
   */
  async tabulate(sweep: ReadySweep, digest: ResultDigest): Promise<string | undefined> {
    const file = checkpointPath(this.#out);
    const rows = this.runs === 0 ? undefined : RowsReader.open(file, this.runs);
    if (rows?.ok === false) throw new IoError(rows.error);
    const shouldStop = (batchSize: number): boolean =>
      batchSize === ROWS_PER_BATCH && Cancellation.abandonIfOverdue();
    const record = { ...recordOf(this.#header), digest };
    if (await writeTable(this.#out, sweep, record, rows?.value, shouldStop)) return undefined;
    return `Stopped ${STOP_REASON_TEXT.interrupted}: ${this.#out} was not written, because the table is too large to finish in time.`;
  }

  /**
   * Writes the rows of an unfinished sweep as a table and marks it with `NAME.incomplete`. Replaces an existing file
   * only if it has that marker, because any other file may be a complete result.
   *
   * @returns A message that describes the contents of the file.
   */
  async tabulatePartial(sweep: ReadySweep): Promise<string> {
    const out = this.#out;
    if (this.runs === 0) return `No run finished; ${out} was not written.`;
    const refusal = checkPartialOverwrite(out) ?? (await this.tabulate(sweep, null));
    if (refusal !== undefined) return refusal;
    markPartial(out);
    return `${out} has the rows of the ${pluralize(this.runs, "run")} that finished.`;
  }

  /**
   * Deletes the checkpoint file if this sweep has written or resumed it. Any other checkpoint at that path belongs to
   * another sweep and is left alone.
   */
  remove(): void {
    if (this.#writer === undefined && this.#resumed === undefined) return;
    rmSync(checkpointPath(this.#out), { force: true });
    unmarkPartial(this.#out);
  }

  /** A message that explains how to resume the sweep, or undefined if no rows are stored. */
  get resumeHint(): string | undefined {
    const rows = this.runs;
    if (rows === 0) return undefined;
    return `${checkpointPath(this.#out)} contains ${pluralize(rows, "run")}; repeat the command with --resume to continue`;
  }

  /** The number of stored rows. */
  get runs(): number {
    return this.#writer?.rows ?? this.#resumed?.rows ?? 0;
  }

  #open(): RowsWriter {
    this.#writer ??= new RowsWriter(checkpointPath(this.#out), this.#header, this.#resumed);
    return this.#writer;
  }

  #try(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (error instanceof IoError) throw error;
      const problem = toWriteError("--out", checkpointPath(this.#out), error as NodeJS.ErrnoException);
      const accepted = [
        "the same command with --resume, once the file is writable, to continue after the last row",
      ];
      throw new IoError({ ...problem, accepted });
    }
  }
}

function checkpointPath(out: string): string {
  return `${out}.resume`;
}

function unfinishedSweepError(file: string): InputError {
  const accepted = [
    "--resume, to continue after its last row",
    "another name",
    "the same name, after deleting that file",
  ];
  const problem = "another sweep that writes to this file was interrupted or is still running";
  return { file: "--out", line: 0, column: 0, problem, found: file, accepted };
}

function differentSweepError(file: string, differences: readonly string[]): InputError {
  const problem = `${file} belongs to a different sweep: ${differences.join(", ")}`;
  return { file: "--resume", line: 0, column: 0, problem };
}
