import type { ColumnSource } from "hyparquet-writer";
import { csvFormatRow } from "d3-dsv";
import type { ResultRecord } from "./provenance.ts";
import type { SweepRow, SweepSet } from "./sweep.ts";
import {
  columnsOf,
  findMetric,
  isSelfCheck,
  parseQuantity,
  settingQuantities,
  unitOfMetric,
  type Column,
  type Scenario,
  type SettingQuantity,
} from "../../scenario/index.ts";

/** Returns one run as a row of the JSON table. */
export function rowObject(columns: SweepColumns, { set, ...row }: SweepRow): object {
  return { parameters: Object.fromEntries(set), quantities: quantitiesOf(columns, set), ...row };
}

/**
 * Number of rows per Parquet row group. A caller that streams rows to `parquetTable` in batches of this size gets the
 * same file as a caller that passes all rows in one call.
 */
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

/** The columns that are specific to one sweep. */
export interface SweepColumns {
  /** The varied parameters, in the order of a row's `set`. */
  readonly parameters: readonly string[];
  /** The unit of each parameter, or undefined if it is not numeric. */
  readonly quantities: readonly (SettingQuantity | undefined)[];
  /**
   * The metrics that are computed from only some of the requests, such as latency. Each gets extra columns for the
   * fraction of requests that it covers and the number of requests still in flight.
   */
  readonly withCoverage: readonly string[];
  /** Every metric, check and claim that occurs in any combination. */
  readonly results: readonly Pick<Column, "kind" | "name">[];
}

/**
 * One column of a result table. Its type is fixed in advance instead of being inferred from the values in the rows, so
 * tables of the same scenario can be concatenated.
 */
interface TableColumn {
  readonly name: string;
  readonly type: "number" | "text";
  readonly valueOf: (row: SweepRow) => string | number | null;
}

const BEFORE_RESULTS: readonly TableColumn[] = [
  { name: "seed", type: "number", valueOf: ({ seed }) => Number(seed) },
  { name: "fingerprint", type: "text", valueOf: ({ fingerprint }) => fingerprint },
  { name: "events", type: "number", valueOf: ({ events }) => events },
];
const AFTER_RESULTS: readonly TableColumn[] = [
  { name: "verdict", type: "text", valueOf: ({ verdict }) => verdict },
  { name: "exceededLimit", type: "text", valueOf: ({ exceededLimit }) => exceededLimit ?? null },
];

/**
 * Returns the columns of a sweep's result table. `scenarios` holds the scenario as parsed with different combinations
 * of the varied values, because those values may change which metrics and checks exist.
 */
export function sweepColumns(parameters: readonly string[], scenarios: readonly Scenario[]): SweepColumns {
  const results = new Map<string, Pick<Column, "kind" | "name">>();
  // Omit all claim columns if the sweep varies parameters and the scenario has a claim that is tied to specific
  // settings, such as "with loss=0.1, the system recovers". The sweep chooses its own settings, so such a claim would
  // not apply to its rows.
  const haveClaims =
    parameters.length === 0 || scenarios.every(({ variantClaims }) => variantClaims.length === 0);
  for (const { kind, name } of scenarios.flatMap(columnsOf))
    if (kind !== "claim" || haveClaims) results.set(`${kind} ${name}`, { kind, name });
  return {
    parameters,
    quantities: settingQuantities(scenarios[0]!, parameters),
    withCoverage: Array.from(
      new Set(
        scenarios.flatMap(({ metrics }) =>
          metrics.filter(({ name }) => findMetric(name)?.coverage !== undefined).map(({ text }) => text),
        ),
      ),
    ),
    results: Array.from(results.values()),
  };
}

/**
 * Returns the columns of a sweep's table in order. Some values get extra columns:
 *
 * - A parameter with a unit has one column with the value as written, and a column `NAME [UNIT]` with the plain number.
 *   UNIT is replaced by the unit.
 * - A metric with a unit is followed by a column named with the literal suffix "unit", such as `latency p99 unit`. Its
 *   cells hold the unit.
 * - A latency or availability metric is also followed by `NAME coverage`, the fraction of the run's requests that the
 *   metric includes, and `NAME in flight`, the number of requests that were unfinished at the end.
 *
 * A name that is already taken gets a prefix: a claim called "seed" becomes `claim: seed`.
 */
function tableColumns({ parameters, quantities, withCoverage, results }: SweepColumns): TableColumn[] {
  const taken = new Set([...BEFORE_RESULTS, ...AFTER_RESULTS].map(({ name }) => name));
  const column = (
    kind: string,
    name: string,
    type: TableColumn["type"],
    valueOf: TableColumn["valueOf"],
  ): TableColumn => {
    const unique = taken.has(name) ? `${kind}: ${name}` : name;
    taken.add(unique);
    return { name: unique, type, valueOf };
  };
  const parameterColumns = parameters.flatMap((name, index) => {
    const quantity = quantities[index];
    const text = ({ set }: SweepRow): string => set[index]![1];
    if (quantity === undefined) return [column("parameter", name, "text", text)];
    const number = (row: SweepRow): number | null => parseQuantity(text(row), quantity.unit) ?? null;
    return quantity.isPlainNumber
      ? [column("parameter", name, "number", number)]
      : [
          column("parameter", name, "text", text),
          column("parameter", `${name} [${quantity.unit}]`, "number", number),
        ];
  });
  const resultColumns = results.flatMap(({ kind, name }) => {
    // Checks that test the simulator itself get no column. They are reported only if they fail, and the columns must be
    // chosen before any run has finished. A failure of such a check still makes `verdict` invalid.
    if (kind === "check" && isSelfCheck(name)) return [];
    if (kind !== "metric")
      return [
        column(kind, name, "text", (row) => (kind === "check" ? row.verdicts : row.claims)[name] ?? null),
      ];
    const value = column(kind, name, "number", ({ metrics }) => metrics[name] ?? null);
    const unit = unitOfMetric(name);
    const own = unit === "" ? [value] : [value, column(kind, `${name} unit`, "text", () => unit)];
    if (!withCoverage.includes(name)) return own;
    return [
      ...own,
      column(kind, `${name} coverage`, "number", ({ coverage }) => {
        const { requests = 0, covered = 0 } = coverage?.[name] ?? {};
        return requests === 0 ? null : covered / requests;
      }),
      column(kind, `${name} in flight`, "number", ({ coverage }) => coverage?.[name]?.inFlight ?? null),
    ];
  });
  return [...parameterColumns, ...BEFORE_RESULTS, ...resultColumns, ...AFTER_RESULTS];
}

/** Returns the header of a sweep's CSV. */
export function csvHeader(columns: SweepColumns): string {
  return csvFormatRow(tableColumns(columns).map(({ name }) => name));
}

/** Returns one line of CSV per run, without line terminators. A missing value is an empty field. */
export function csvRows(columns: SweepColumns, rows: readonly SweepRow[]): string[] {
  const table = tableColumns(columns);
  return rows.map((row) => csvFormatRow(table.map(({ valueOf }) => String(valueOf(row) ?? ""))));
}

/** Returns the unit of each metric and of each parameter that is a quantity. */
export function unitsOf({
  parameters,
  quantities,
  results,
}: SweepColumns): Record<"parameters" | "metrics", Record<string, string>> {
  return {
    parameters: Object.fromEntries(
      parameters.flatMap((name, index) => (quantities[index] ? [[name, quantities[index].unit]] : [])),
    ),
    metrics: Object.fromEntries(
      results.flatMap(({ kind, name }) =>
        kind === "metric" ? [[name, unitOfMetric(name) || "number"]] : [],
      ),
    ),
  };
}

/**
 * Converts the values of a run's numeric parameters, such as durations and rates, from text to numbers. Each number is
 * in the unit listed for the parameter in `columns.quantities`. A value that is not a single number, such as a
 * distribution, becomes null.
 */
export function quantitiesOf({ quantities }: SweepColumns, set: SweepSet): Record<string, number | null> {
  return Object.fromEntries(
    set.flatMap(([name, text], index) =>
      quantities[index] ? [[name, parseQuantity(text, quantities[index].unit) ?? null]] : [],
    ),
  );
}
