import type { ReactNode } from "react";
import { formatCoverage } from "../../../metrics/index.ts";
import { differingRows, formatMetric, type CheckView, type RunReport } from "../../../session/index.ts";
import { commitPrediction, isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { CheckMark } from "../../shared/components/check-mark.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import "./compare.css";

/** Shows how a node's state differs between the two runs at the playhead. */
export function NodeDifference({ node }: { readonly node: number }): ReactNode {
  const a = useRun((state) => (state.isFrameStale ? undefined : state.frame?.nodes[node]));
  const b = useCompared((state) => (state.isFrameStale ? undefined : state.frame?.nodes[node]));
  if (a === undefined || b === undefined) return null;
  const { rows, same } = differingRows(a, b);
  if (rows.length === 0) return <p className="quiet compare-same">The same in A and B.</p>;
  const uniqueKey = createUniqueKeys();
  return (
    <table className="compare-table">
      <TableHeader label="differs" />
      <tbody>
        {rows.map((row) => (
          <tr key={uniqueKey(row.label)}>
            <th scope="row">{row.label}</th>
            <td>{row.a ?? "–"}</td>
            <td>{row.b ?? "–"}</td>
          </tr>
        ))}
      </tbody>
      <caption>{same === 0 ? "" : `${same} more are identical.`}</caption>
    </table>
  );
}

export function branchNameOf({ info }: RunState): string {
  return info?.branches.find(({ id }) => id === info.branch)?.name ?? "";
}

function TableHeader({ label }: { readonly label: string }): ReactNode {
  const [a, b] = [useRun(branchNameOf), useCompared(branchNameOf)];
  return (
    <thead>
      <tr>
        <th scope="col">{label}</th>
        <th scope="col">
          A<span className="compare-name">: {a}</span>
        </th>
        <th scope="col" className="of-b">
          B<span className="compare-name">: {b}</span>
        </th>
      </tr>
    </thead>
  );
}

/** Shows the verdicts, metrics and counts of both runs and highlights the differences. */
export function CompareVerdicts(): ReactNode {
  const a = useRun((state) => state.report);
  const b = useCompared((state) => state.report);
  const withheld = useLesson(isWithheld);
  return (
    <section className="panel">
      <h2 className="panel-label">A and B over the whole run</h2>
      {withheld ? (
        <p className="quiet">
          Shown once you have made your prediction.{" "}
          <button type="button" className="textual" onClick={() => commitPrediction("skipped", "")}>
            Show them now
          </button>
        </p>
      ) : (
        <>
          <Verdicts a={a} b={b} />
          <Numbers a={a} b={b} />
        </>
      )}
    </section>
  );
}

interface ReportPair {
  readonly a: RunReport | undefined;
  readonly b: RunReport | undefined;
}

function Verdicts({ a, b }: ReportPair): ReactNode {
  const names = namesOf(a?.checks, b?.checks);
  if (a === undefined && b === undefined) return null;
  return (
    <table className="compare-table">
      <TableHeader label="check" />
      <tbody>
        <tr className={a?.summary.title === b?.summary.title ? "" : "differs"}>
          <th scope="row">result</th>
          <td>{a?.summary.title ?? "…"}</td>
          <td>{b?.summary.title ?? "…"}</td>
        </tr>
        {(a?.diagnosis ?? b?.diagnosis) !== undefined && (
          <tr className={a?.diagnosis?.headline === b?.diagnosis?.headline ? "" : "differs"}>
            <th scope="row">diagnosis</th>
            <td>{a?.diagnosis?.headline ?? "–"}</td>
            <td>{b?.diagnosis?.headline ?? "–"}</td>
          </tr>
        )}
        {names.map((name) => {
          const [left, right] = [checkOf(a?.checks, name), checkOf(b?.checks, name)];
          return (
            <tr key={name} className={left?.verdict === right?.verdict ? "" : "differs"}>
              <th scope="row">{name}</th>
              <td>
                <CheckCell check={left} />
              </td>
              <td>
                <CheckCell check={right} />
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function CheckCell({ check }: { readonly check: CheckView | undefined }): ReactNode {
  if (check === undefined) return "…";
  const { verdict, label } = check;
  return label === undefined ? <CheckMark check={check} /> : <VerdictMark verdict={verdict} label={label} />;
}

function Numbers({ a, b }: ReportPair): ReactNode {
  const [left, right] = [numbersOf(a), numbersOf(b)];
  const names = [...new Set([...left.keys(), ...right.keys()])];
  if (names.length === 0) return <p className="quiet">Computed when both runs finish.</p>;
  return (
    <table className="compare-table numbers">
      <TableHeader label="metric" />
      <tbody>
        {names.map((name) => (
          <tr key={name} className={left.get(name) === right.get(name) ? "" : "differs"}>
            <th scope="row">{name}</th>
            <td>{left.get(name) ?? "…"}</td>
            <td>{right.get(name) ?? "…"}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function namesOf(a: readonly CheckView[] = [], b: readonly CheckView[] = []): string[] {
  return [...new Set([...a, ...b].map(({ name }) => name))];
}

function checkOf(checks: readonly CheckView[] | undefined, name: string): CheckView | undefined {
  return checks?.find((check) => check.name === name);
}

function numbersOf(report: RunReport | undefined): Map<string, string> {
  if (report === undefined) return new Map();
  const { invoke, ok, fail, info, inFlight } = report.operations;
  const counts = {
    "operations invoked": invoke,
    ok,
    fail,
    unknown: info - inFlight,
    "in flight": inFlight,
  };
  return new Map([
    ...report.metrics.map(([name, value]) => {
      const coverage = formatCoverage(report.coverage[name]);
      return [
        name,
        `${value === null ? "none" : formatMetric(name, value)}${coverage === "" ? "" : ` (${coverage})`}`,
      ] as const;
    }),
    ...Object.entries(counts).map(([name, value]) => [name, String(value)] as const),
  ]);
}
