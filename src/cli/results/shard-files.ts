import { pluralize, err, ok, type InputError, type Result } from "../../base/index.ts";
import { formatRun, ShardRuns } from "../../experiments/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import type { KnownRows } from "./write-table.ts";
import { IoError } from "../io-error.ts";
import { formatThousands } from "../output/print.ts";
import { DamagedRowsError, differencesOf, RowsReader, type RowsHeader } from "./rows-file.ts";

/** Maximum number of missing shards to list in an error. */
const MAX_LISTED_SHARDS = 10;

/** The files of all shards of a sweep. */
export class ShardFiles {
  readonly header: RowsHeader;
  /** One reader per shard, already read to its end during validation. */
  readonly #readers: readonly RowsReader[];

  private constructor(readers: readonly RowsReader[]) {
    this.header = readers[0]!.header;
    this.#readers = readers;
  }

  /**
   * Reads and validates all files. Returns an error for each shard that is missing, incomplete, damaged, from another
   * sweep, or inconsistent with a duplicate.
   */
  static open(files: readonly string[]): Result<ShardFiles, readonly InputError[]> {
    const opened = files.map((file) => RowsReader.open(file));
    const readers = opened.flatMap((one) => (one.ok ? [one.value] : []));
    const unreadable = opened.flatMap((one) => (one.ok ? [] : [one.error]));
    if (unreadable.length > 0) return err(unreadable);
    const foreign = findForeign(readers);
    if (foreign.length > 0) return err(foreign);
    const { of } = readers[0]!.header.shard;
    const groups = Array.from({ length: of }, (_, index) =>
      readers.filter(({ header }) => header.shard.number === index + 1),
    );
    const errors = findMissing(groups);
    for (const group of groups)
      try {
        errors.push(...validateShardRows(group));
      } catch (error) {
        if (!(error instanceof DamagedRowsError)) throw error;
        errors.push(error.problem);
      }
    if (errors.length > 0) return err(errors);
    return ok(new ShardFiles(groups.map(([first]) => first!)));
  }

  /**
   * Reopens the files and returns the rows of the whole sweep in run order. Reading throws a `DamagedRowsError` if a
   * file has lost rows.
   */
  rows(): KnownRows {
    const readers = this.#readers.map(({ file, rows }) => {
      const reader = RowsReader.open(file, rows);
      if (!reader.ok) throw new IoError(reader.error);
      return reader.value;
    });
    let run = 0;
    return { next: () => readers[run++ % readers.length]!.next() };
  }
}

function findForeign(readers: readonly RowsReader[]): InputError[] {
  const [first] = readers;
  const { engine } = first!.header;
  if (engine !== ENGINE)
    return [
      shardError(
        first!,
        `this shard was written by ${engine} and must be merged with that version; ${ENGINE} may compute different results`,
      ),
    ];
  return readers.flatMap((reader) => {
    const differences = differencesOf(reader.header, first!.header);
    const problem = `this shard is not from the same sweep as ${first!.file}: ${differences.join(", ")}`;
    return differences.length === 0 ? [] : [shardError(reader, problem)];
  });
}

function findMissing(groups: readonly (readonly RowsReader[])[]): InputError[] {
  const missing = groups.flatMap((readers, index) => (readers.length === 0 ? [index + 1] : []));
  if (missing.length === 0) return [];
  const named = missing.slice(0, MAX_LISTED_SHARDS).map((number) => `${number}/${groups.length}`);
  const more = missing.length > named.length ? [`${missing.length - named.length} more`] : [];
  const problem = `${pluralize(missing.length, "shard")} of the sweep ${missing.length === 1 ? "is" : "are"} missing`;
  return [
    { file: "merge", line: 0, column: 0, problem, found: `no --shard ${[...named, ...more].join(", ")}` },
  ];
}

/** Validates the rows of one shard. If the shard was given in several files, their rows must be identical. */
function validateShardRows(readers: readonly RowsReader[]): InputError[] {
  const [first, ...others] = readers;
  if (first === undefined) return [];
  const { shard, question } = first.header;
  const runs = new ShardRuns(question.vary, question.seeds, shard);
  const expectedRuns = runs.progress.expected;
  for (let jobs = runs.next(); jobs.length > 0; jobs = runs.next())
    for (const job of jobs) {
      const [row, ...copies] = readers.map((reader) => reader.take([job])[0]);
      const other = others.find(
        (_, index) => row !== undefined && JSON.stringify(copies[index] ?? row) !== JSON.stringify(row),
      );
      if (other !== undefined)
        return [
          shardError(
            other,
            `this shard and ${first.file} have different results for the run with ${formatRun(job)}`,
          ),
        ];
    }
  for (const reader of readers) reader.expectEnd();
  return readers
    .filter(({ isComplete, rows }) => !isComplete || rows !== expectedRuns)
    .map((reader) =>
      shardError(
        reader,
        reader.rows === expectedRuns
          ? `this shard is incomplete: it has its ${pluralize(expectedRuns, "run")}, but the closing line "]}" is missing`
          : `this shard is incomplete: it has ${formatThousands(reader.rows)} of ${pluralize(expectedRuns, "run")}`,
      ),
    );
}

function shardError({ file }: RowsReader, problem: string): InputError {
  return { file, line: 0, column: 0, problem };
}
