import type { ReactNode } from "react";
import { formatCoverage } from "../../../metrics/index.ts";
import { differingRows, formatMetric, type RunReport } from "../../../session/index.ts";
import { CheckMark } from "../../shared/components/check-mark.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import { isHidden } from "../../run/state/view-store.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { DataTable } from "../../shared/components/data-table.tsx";
import "./compare.css";

/** Shows how a node's state differs between the two runs at the playhead. Renders nothing outside a comparison. */
export function NodeDifference({ node }: { readonly node: number }): ReactNode {
  const a = useRun((state) => (state.isFrameStale ? undefined : state.frame?.nodes[node]));
  const b = useCompared((state) => (state.isFrameStale ? undefined : state.frame?.nodes[node]));
  if (a === undefined || b === undefined) return null;
  const { rows, same } = differingRows(a, b);
  return (
    <>
      {rows.length > 0 && <Table subject="differs" rows={rows.map((row) => ({ ...row, differs: true }))} />}
      <p className="quiet xs">
        {rows.length === 0 ? "The same in A and B." : same > 0 && `${same} more are identical.`}
      </p>
    </>
  );
}

export function branchNameOf({ info }: RunState): string {
  const name = info?.branches.find(({ id }) => id === info.branch)?.name ?? "";
  // The first run of a pair has no branch with its name.
  const isFirstSide = name === "main" || (isHidden("branches") && name !== info?.pair?.sides[1].name);
  return isFirstSide ? (info?.pair?.sides[0].name ?? name) : name;
}

/** Shows the verdicts, metrics and counts of both runs and highlights the differences. */
export function CompareVerdicts(): ReactNode {
  const reports = [useRun((state) => state.report), useCompared((state) => state.report)];
  const rowsOf = (cellsOf: (report: RunReport) => Cell[]): Row[] => {
    const [a, b] = reports.map((report) => new Map(report && cellsOf(report).map((cell) => [cell[0], cell])));
    return Array.from(new Set([...a!.keys(), ...b!.keys()]), (label) => {
      const [left, right] = [a!.get(label), b!.get(label)];
      return {
        label,
        a: left?.[2] ?? left?.[1],
        b: right?.[2] ?? right?.[1],
        differs: left?.[1] !== right?.[1],
      };
    });
  };
  return (
    <>
      <h2 id="verdicts" className="panel-label" tabIndex={-1}>
        A and B over the whole run {reports.includes(undefined) && <span>still computing</span>}
      </h2>
      <Table subject="check" rows={rowsOf(verdictsOf)} />
      <Table subject="metric" rows={rowsOf(numbersOf)} />
    </>
  );
}

/** One run's value in a row. Runs are compared by `value`, which is also shown unless there is a `mark`. */
type Cell = readonly [label: string, value: string, mark?: ReactNode];

function verdictsOf({ summary, diagnosis, checks }: RunReport): Cell[] {
  return [
    ["result", summary.title],
    ...(diagnosis === undefined ? [] : [["diagnosis", diagnosis.headline] as const]),
    ...checks.map((check): Cell => {
      const { name, verdict, label } = check;
      const mark =
        label === undefined ? <CheckMark check={check} /> : <VerdictMark {...{ verdict, label }} />;
      return [name, verdict, mark];
    }),
  ];
}

function numbersOf({ metrics, coverage, operations }: RunReport): Cell[] {
  const { invoke, ok, fail, info, inFlight } = operations;
  const counts = { "operations invoked": invoke, ok, fail, unknown: info - inFlight, "in flight": inFlight };
  return [
    ...metrics.map(([name, value]): Cell => {
      const covered = formatCoverage(coverage[name]);
      return [name, `${value === null ? "none" : formatMetric(name, value)}${covered && ` (${covered})`}`];
    }),
    ...Object.entries(counts).map(([name, value]): Cell => [name, String(value)]),
  ];
}

interface Row {
  readonly label: string;
  readonly a?: ReactNode;
  readonly b?: ReactNode;
  readonly differs: boolean;
}

function Table({ subject, rows }: { readonly subject: string; readonly rows: readonly Row[] }): ReactNode {
  const [nameA, nameB] = [useRun(branchNameOf), useCompared(branchNameOf)];
  const uniqueKey = createUniqueKeys();
  if (rows.length === 0) return null;
  return (
    <DataTable className="compare-table xs" columns={[subject, `A: ${nameA}`, `B: ${nameB}`]}>
      {rows.map(({ label, a = "–", b = "–", differs }) => (
        <tr key={uniqueKey(label)} className={differs ? "differs" : ""}>
          <th scope="row">{label}</th>
          <td>{a}</td>
          <td>{b}</td>
        </tr>
      ))}
    </DataTable>
  );
}
