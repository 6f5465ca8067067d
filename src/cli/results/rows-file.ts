import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { err, ok, pluralize, type InputError, type Result } from "../../base/index.ts";
import {
  formatRun,
  resultRecordOf,
  type ResultRecord,
  type Shard,
  type SweepJob,
  type SweepQuestion,
  type SweepRow,
  type SweepSource,
} from "../../experiments/index.ts";
import { fileProblem, IoError } from "../io-error.ts";
import type { Invoked } from "./result-record.ts";

/*
 * A rows file is a single JSON object with one row per line, in run order:
 *
 *   {"lightcone":"rows","engine":…,"shard":…,"source":…,"question":…,"rows":[
 *   {"index":0,"seed":"1",…}
 *   ,{"index":1,"seed":"2",…}
 *   ]}
 *
 * If the file is truncated at any byte, the complete rows before that point remain readable.
 */
const HEADER_PREFIX = '{"lightcone":"rows",';
const END = "]}";

/** Thrown for a row that is malformed, missing or out of order. */
export class DamagedRowsError extends IoError {}

/** Reads the rows of a shard, or of an interrupted sweep. */
export class RowsReader {
  readonly file: string;
  readonly header: RowsHeader;
  /** The size of the file when it was opened. */
  readonly bytes: number;
  readonly #lines: Generator<Line, undefined>;
  readonly #minRows: number;
  #rows = 0;
  #lastRowEndByte: number;
  #isComplete = false;

  private constructor(
    file: string,
    first: Line,
    lines: Generator<Line, undefined>,
    bytes: number,
    minRows: number,
  ) {
    this.file = file;
    this.bytes = bytes;
    this.#minRows = minRows;
    this.header = JSON.parse(first.text + END) as RowsHeader;
    this.#lines = lines;
    this.#lastRowEndByte = first.endByte;
  }

  /** @param minRows - Number of rows that the file is known to have had. Finding fewer is an error. */
  static open(file: string, minRows = 0): Result<RowsReader, InputError> {
    const location = { file, line: 0, column: 0 };
    try {
      const stats = statSync(file);
      if (stats.isFIFO() || stats.isCharacterDevice())
        return err({
          ...location,
          problem: "a shard cannot be a pipe or device, because it has to be read more than once",
          accepted: ["a regular file"],
        });
      const lines = wholeLines(file);
      const first = lines.next().value;
      if (first?.text.startsWith(HEADER_PREFIX) === true)
        return ok(new RowsReader(file, first, lines, stats.size, minRows));
      const accepted = ["a file that `lightcone sweep --shard 1/4 --out part-1.json` wrote"];
      const problem = isHeaderTruncated(file)
        ? "the file ends before its header line is complete, so it may be truncated"
        : "this file is not a shard of a sweep";
      return err({ ...location, problem, accepted });
    } catch (error) {
      return err({ ...location, problem: fileProblem(error as NodeJS.ErrnoException) });
    }
  }

  /** The number of rows read so far. */
  get rows(): number {
    return this.#rows;
  }

  /** The byte offset of the end of the last row read. */
  get lastRowEndByte(): number {
    return this.#lastRowEndByte;
  }

  /** Whether the file's final `]}` line has been read. That line is written only after all rows. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /**
   * Returns the next row, or undefined after the last complete one.
   *
   * @throws DamagedRowsError if the line is not a row, if its index is not the shard's next index, or if the file ends
   *   before `minRows`.
   */
  next(): SweepRow | undefined {
    const line = this.#lines.next().value;
    if (line === undefined || line.text === END) {
      if (this.#rows < this.#minRows)
        throw this.#damaged(
          `it had ${pluralize(this.#minRows, "row")} when it was first read, but now ends after this line`,
        );
      this.#isComplete ||= line !== undefined;
      this.#lines.return(undefined);
      return undefined;
    }
    const { number, of } = this.header.shard;
    const index = this.#rows++ * of + number - 1;
    this.#lastRowEndByte = line.endByte;
    const row = parseRow(line.text);
    if (row === undefined) throw this.#damaged("this line is not a row of a sweep");
    if (row.index !== index)
      throw this.#damaged(`expected the row with index ${index}, but found index ${row.index}`);
    return row;
  }

  /**
   * Returns the rows of the next jobs, or fewer at the end of the file.
   *
   * @throws DamagedRowsError if a row does not match its job.
   */
  take(jobs: readonly SweepJob[]): SweepRow[] {
    const rows: SweepRow[] = [];
    for (const job of jobs) {
      const row = this.next();
      if (row === undefined) break;
      if (formatRun(row) !== formatRun(job))
        throw this.#damaged(`expected the run with ${formatRun(job)}, but found ${formatRun(row)}`);
      rows.push(row);
    }
    return rows;
  }

  /**
   * Asserts that the file has no more rows. Call this after reading the row of the sweep's last run.
   *
   * @throws DamagedRowsError if another row follows.
   */
  expectEnd(): void {
    if (this.next() !== undefined) throw this.#damaged("unexpected row after the last run of the sweep");
  }

  /** Closes the file and returns an error located at the last line read. */
  #damaged(problem: string): DamagedRowsError {
    this.#lines.return(undefined);
    return new DamagedRowsError({
      file: this.file,
      line: this.#rows + 1,
      column: 1,
      problem: `the file is damaged: ${problem}`,
      accepted: [
        "an unmodified file from `lightcone sweep`; to start over, delete this file and repeat the sweep",
      ],
    });
  }
}

/** Parses a row. Returns undefined if the line is not JSON or lacks a required field. */
function parseRow(line: string): SweepRow | undefined {
  try {
    const row = JSON.parse(line.replace(/^,/, "")) as SweepRow;
    const parts: unknown[] = [row.index, row.seed, row.metrics, row.verdicts, row.claims, row.verdict];
    return row.set.every(Array.isArray) && !parts.includes(undefined) ? row : undefined;
  } catch {
    return undefined;
  }
}

/** Returns whether the file has its closing line. It does not if its writer was killed or is still running. */
export function isWrittenToEnd(file: string): boolean {
  const tail = Buffer.alloc(END.length);
  const input = openSync(file, "r");
  readSync(input, tail, 0, tail.length, Math.max(0, fstatSync(input).size - tail.length - 1));
  closeSync(input);
  return tail.toString() === END;
}

/** Returns whether the file is empty or truncated within its header line. */
export function isHeaderTruncated(file: string): boolean {
  if (!statSync(file).isFile()) return false;
  const [first] = wholeLines(file);
  return (
    first === undefined && HEADER_PREFIX.startsWith(readFileSync(file, "utf8").slice(0, HEADER_PREFIX.length))
  );
}

/** Appends rows to a file. Throws if another process has modified, replaced or removed the file. */
export class RowsWriter {
  readonly #file: string;
  readonly #fd: number;
  #rows: number;
  #bytes: number;

  /** @param resumed - A reader of the same file. Writing continues after the file's last complete row. */
  constructor(file: string, header: RowsHeader, resumed?: RowsReader) {
    this.#file = file;
    if (resumed !== undefined) {
      while (resumed.next() !== undefined);
      this.#expectSize(resumed.bytes);
      // Cut off whatever follows the last complete row, so that new rows can be appended. That can only be the file's
      // final `]}` line or a partly written row.
      if (resumed.lastRowEndByte < resumed.bytes) truncateSync(file, resumed.lastRowEndByte);
    } else if (existsSync(file)) {
      if (!isWrittenToEnd(file)) throw concurrentWriteError(file);
      rmSync(file);
    }
    this.#fd = openSync(file, resumed === undefined ? "ax" : "a");
    this.#rows = resumed?.rows ?? 0;
    this.#bytes = resumed?.lastRowEndByte ?? 0;
    if (resumed === undefined)
      this.#append(`${JSON.stringify({ lightcone: "rows", ...header, rows: [] }).slice(0, -END.length)}\n`);
  }

  /** The number of rows in the file. */
  get rows(): number {
    return this.#rows;
  }

  write(rows: readonly SweepRow[]): void {
    const lines = rows.map((row, index) => `${this.#rows + index > 0 ? "," : ""}${JSON.stringify(row)}\n`);
    this.#append(lines.join(""));
    this.#rows += rows.length;
  }

  /** Closes the file. If `isComplete` is set, writes the closing line first. */
  close(isComplete: boolean): void {
    if (isComplete) this.#append(`${END}\n`);
    closeSync(this.#fd);
  }

  #append(text: string): void {
    this.#expectSize(this.#bytes);
    writeFileSync(this.#fd, text);
    this.#bytes += Buffer.byteLength(text);
  }

  /**
   * Throws if the file does not have the expected size. Looks the file up by name, because the descriptor may refer to
   * a file that has been replaced.
   */
  #expectSize(bytes: number): void {
    if (statSync(this.#file, { throwIfNoEntry: false })?.size !== bytes)
      throw concurrentWriteError(this.#file);
  }
}

function concurrentWriteError(file: string): IoError {
  const problem = "another sweep is writing to this file";
  return new IoError({
    file: "--out",
    line: 0,
    column: 0,
    problem,
    found: file,
    accepted: ["a different file name for each sweep"],
  });
}

interface Line {
  readonly text: string;
  /** The byte offset of the next line in the file. */
  readonly endByte: number;
}

const CHUNK_BYTES = 1 << 20;

/**
 * Yields the lines of a file without their line breaks. Omits any text after the last line break, because it may be an
 * incomplete line.
 */
function* wholeLines(file: string): Generator<Line, undefined> {
  const input = openSync(file, "r");
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    /** The chunks read so far of a line that spans several chunks. */
    let pending: Buffer[] = [];
    let endByte = 0;
    for (let size = readSync(input, chunk); size > 0; size = readSync(input, chunk)) {
      let from = 0;
      for (let end = chunk.indexOf(10); end >= 0 && end < size; end = chunk.indexOf(10, from)) {
        const bytes = Buffer.concat([...pending, chunk.subarray(from, end)]);
        pending = [];
        from = end + 1;
        endByte += bytes.length + 1;
        yield { text: bytes.toString("utf8"), endByte };
      }
      pending.push(Buffer.from(chunk.subarray(from, size)));
    }
  } finally {
    closeSync(input);
  }
  return undefined;
}

/**
 * The header of the JSON file to which a sweep appends one row per run. It holds all inputs that determine those rows.
 */
export interface RowsHeader extends ResultRecord {
  readonly shard: Shard;
  /** The scenario with the settings of `--set`. */
  readonly source: SweepSource;
  readonly question: SweepQuestion;
}

/** An unsharded sweep is treated as shard 1 of 1. */
const SINGLE_SHARD: Shard = { number: 1, of: 1 };

export function createRowsHeader(
  source: SweepSource,
  question: SweepQuestion & Invoked,
  shard = SINGLE_SHARD,
): RowsHeader {
  const { vary, set, metric, seeds, precision, maxRuns, confidence, baseline } = question;
  const own = { vary, set, metric, seeds, precision, maxRuns, confidence, baseline };
  const usedSeeds = `1 to ${precision === undefined ? seeds : "the number of runs of each combination"}`;
  return { ...resultRecordOf(source, question, usedSeeds), shard, source, question: own };
}

export function recordOf({ engine, file, scenario, set, seeds, rerun }: RowsHeader): ResultRecord {
  return { engine, file, scenario, set, seeds, rerun };
}

const COMPARED_OPTIONS = ["seeds", "precision", "confidence", "baseline"] as const;

/**
 * Returns a short description of each difference that prevents two headers from belonging to the same sweep. The name
 * of the scenario file may differ.
 */
export function differencesOf(one: RowsHeader, other: RowsHeader): string[] {
  const diff = (label: string, a: unknown, b: unknown): string[] =>
    JSON.stringify(a) === JSON.stringify(b)
      ? []
      : [`${label} ${formatValue(a)} instead of ${formatValue(b)}`];
  return [
    ...diff("engine", one.engine, other.engine),
    ...(one.source.text === other.source.text ? [] : ["different scenario text"]),
    ...(pluginHashes(one) === pluginHashes(other) ? [] : ["different plugins"]),
    ...diff("--set", one.question.set, other.question.set),
    ...diff("--vary", one.question.vary, other.question.vary),
    ...diff("--metric", one.question.metric, other.question.metric),
    ...COMPARED_OPTIONS.flatMap((name) => diff(`--${name}`, one.question[name], other.question[name])),
    ...diff("--max-runs", one.question.maxRuns, other.question.maxRuns),
    ...diff("shards", one.shard.of, other.shard.of),
  ];
}

function pluginHashes({ rerun }: RowsHeader): string {
  return (rerun.plugins ?? [])
    .map(({ sha256 }) => sha256)
    .toSorted()
    .join();
}

function formatValue(value: unknown): string {
  const text = Array.isArray(value) ? value.map((one) => [one].flat().join("=")).join(" ") : String(value);
  return value === undefined || text === "" ? "none" : text;
}
