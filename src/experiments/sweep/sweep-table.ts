import type { ColumnSource } from "hyparquet-writer";
import type { ResultRecord } from "./provenance.ts";
import { quantitiesOf, tableColumns, unitsOf, type SweepColumns } from "./sweep-columns.ts";
import type { SweepRow } from "./sweep.ts";

/** Returns one run as a row of the JSON table. */
export function rowObject(columns: SweepColumns, { set, ...row }: SweepRow): object {
  return { parameters: Object.fromEntries(set), quantities: quantitiesOf(columns, set), ...row };
}

/** Number of rows per Parquet row group. Batches of this size give the same file as a single batch. */
export const ROWS_PER_BATCH = 5_000;

/**
 * Returns all runs as a Parquet file with the columns of the CSV. The file's metadata has `lightcone` (the provenance as JSON), `units`
 * (as JSON) and `scenario` (the scenario's text).
 */
export async function parquetTable(
  columns: SweepColumns,
  batches: Iterable<readonly SweepRow[]> | AsyncIterable<readonly SweepRow[]>,
  record: ResultRecord,
): Promise<Uint8Array<ArrayBuffer>> {
  const [{ ByteWriter }, { ParquetWriter }, { schemaFromColumnData }] = await Promise.all([
    import("hyparquet-writer/src/bytewriter.js"),
    import("hyparquet-writer/src/parquet-writer.js"),
    import("hyparquet-writer/src/schema.js"),
  ]);
  const toColumns = (rows: readonly SweepRow[]): ColumnSource[] =>
    tableColumns(columns).map(({ name, type, valueOf }) => ({
      name,
      data: rows.map(valueOf),
      type: type === "number" ? "DOUBLE" : "STRING",
      nullable: true,
    }));
  const kvMetadata = [
    { key: "lightcone", value: JSON.stringify(record) },
    { key: "units", value: JSON.stringify(unitsOf(columns)) },
    { key: "scenario", value: record.rerun.text },
  ];
  const writer = new ByteWriter();
  const schema = schemaFromColumnData({ columnData: toColumns([]) });
  const parquet = new ParquetWriter({ writer, schema, kvMetadata });
  for await (const rows of batches)
    await parquet.write({ columnData: toColumns(rows), rowGroupSize: ROWS_PER_BATCH });
  await parquet.finish();
  return new Uint8Array(writer.getBuffer());
}
