import type { Provenance } from "./provenance.ts";
import { quantitiesOf, tableColumns, unitsOf, type SweepColumns } from "./sweep-columns.ts";
import type { SweepRow } from "./sweep.ts";

/** Returns one run as the JSON table has it. */
export function rowObject(columns: SweepColumns, { set, ...row }: SweepRow): object {
  return { parameters: Object.fromEntries(set), quantities: quantitiesOf(columns, set), ...row };
}

/**
 * Returns all runs as a Parquet file with the columns of the CSV. The file's metadata has `lightcone` (the provenance as JSON), `units`
 * (as JSON) and `scenario` (the scenario's text).
 */
export async function parquetTable(
  columns: SweepColumns,
  rows: readonly SweepRow[],
  provenance: Provenance,
  text: string,
): Promise<Uint8Array<ArrayBuffer>> {
  const { parquetWriteBuffer } = await import("hyparquet-writer/src/write.js");
  const columnData = tableColumns(columns).map(
    ({ name, type, valueOf }) =>
      ({
        name,
        data: rows.map(valueOf),
        type: type === "number" ? "DOUBLE" : "STRING",
        nullable: true,
      }) as const,
  );
  const kvMetadata = [
    { key: "lightcone", value: JSON.stringify(provenance) },
    { key: "units", value: JSON.stringify(unitsOf(columns)) },
    { key: "scenario", value: text },
  ];
  return new Uint8Array(parquetWriteBuffer({ columnData, kvMetadata }));
}
