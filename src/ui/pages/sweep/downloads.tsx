import { csvFormatRow } from "d3-dsv";
import type { ReactNode } from "react";
import {
  csvHeader,
  csvRows,
  parquetTable,
  rowObject,
  unitsOf,
  type ResultRecord,
} from "../../../experiments/index.ts";
import { saveFile } from "../../shared/browser/save-file.ts";
import { TextButton } from "../../shared/components/controls.tsx";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import type { SweepResults } from "./use-sweep.ts";
import { resultFileName } from "../../views/experiments/experiment-parts.tsx";

interface Props {
  readonly document: SweepScenario;
  readonly sweep: SweepResults;
  /** The command line that produces the same rows. */
  readonly command: string;
  readonly record: ResultRecord;
}

/** Offers the results for download, with one row per completed run. */
export function Downloads({ document, sweep, command, record }: Props): ReactNode {
  const { runs, prepared } = sweep;
  if (runs === undefined || prepared === undefined) return null;
  const { columns } = runs;
  const save = (extension: string, content: BlobPart): void =>
    saveFile(resultFileName(document.from, `sweep.${extension}`), new Blob([content]));
  const csv = (): void => {
    const { engine, scenario } = record;
    const from = csvFormatRow([engine, scenario]);
    const lines = csvRows(columns, runs.rows).map((line) => `${line},${from}\n`);
    save("csv", `${csvHeader(columns)},engine,scenario\n${lines.join("")}`);
  };
  const json = (): void => {
    const rows = runs.rows.map((row) => rowObject(columns, row));
    save(
      "json",
      `${JSON.stringify({ title: document.title, ...record, command, units: unitsOf(columns), rows }, undefined, 1)}\n`,
    );
  };
  const parquet = async (): Promise<void> =>
    save("parquet", await parquetTable(columns, [runs.rows], record));
  return (
    <>
      <h3>Download, with provenance</h3>
      <p className="actions">
        {Object.entries({ CSV: csv, Parquet: parquet, JSON: json }).map(([label, download]) => (
          <TextButton key={label} onClick={() => void download()}>
            {label}
          </TextButton>
        ))}
      </p>
    </>
  );
}
