import type { InputError } from "../../base/index.ts";
import {
  csvHeader,
  csvRows,
  rowObject,
  unitsOf,
  type ResultRecord,
  type SweepColumns,
  type SweepRow,
} from "../../experiments/index.ts";
import type { AtomicFile } from "../output/atomic-file.ts";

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

  /** Completes the output after the last row. */
  close(): void {
    if (this.#isFirst) this.#emit(this.#prefix());
    if (this.#json) this.#emit("]}\n");
    this.#target?.finish();
  }

  /** Terminates JSON output that has already started by appending the input errors. Returns whether it did so. */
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
