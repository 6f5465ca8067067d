import type { InputError } from "../base/index.ts";
import { parquetTable, provenanceOf } from "../experiments/index.ts";
import { pollSignals, type Ending } from "./ending.ts";
import { takeRows, type KnownRows } from "./known-rows.ts";
import type { ReadySweep } from "./ready-sweep.ts";
import { RowSink } from "./row-sink.ts";
import { OutsideError } from "./outside-error.ts";
import { Target } from "./target.ts";

const ENDINGS = [".csv", ".json", ".parquet"];
export const ROWS_AT_ONCE = 5_000;

/** What is wrong with the name of a table's file: its ending says how it is written. */
export function checkTableName(out: string): InputError | undefined {
  if (ENDINGS.some((ending) => out.endsWith(ending))) return undefined;
  const accepted = [`a name that ends in ${ENDINGS.join(", ")}`];
  const problem = "the rows are written as CSV, JSON or Parquet";
  return { file: "--out", line: 0, column: 0, problem, found: out, accepted };
}

/** Writes the rows of a sweep to a file, which appears only when it is complete. Returns false if `ending` stopped it. */
export async function writeTable(
  out: string,
  { columns, source }: ReadySweep,
  rows: KnownRows | undefined,
  ending?: Ending,
): Promise<boolean> {
  const target = Target.open("--out", out);
  if (!target.ok) throw new OutsideError(target.error);
  if (out.endsWith(".parquet")) {
    target.value.write(
      await parquetTable(columns, takeRows(rows, Infinity), provenanceOf(source), source.text),
    );
    target.value.finish();
    return true;
  }
  const sink = new RowSink(columns, out.endsWith(".json"), target.value);
  for (let next = takeRows(rows, ROWS_AT_ONCE); next.length > 0; next = takeRows(rows, ROWS_AT_ONCE)) {
    sink.write(next);
    await pollSignals();
    if (ending?.why === undefined) continue;
    target.value.abandon();
    return false;
  }
  sink.close();
  return true;
}
