import type { ReactNode } from "react";
import { formatMetric, sumResources, type CallGroup, type Frame } from "../../../../session/index.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { formatInteger, formatRate } from "../../../shared/format/time.ts";
import { StaleNote } from "../../common/stale-frame.tsx";
import { CountTable } from "../count-table.tsx";
import { TableHead } from "../../../shared/components/data-table.tsx";

interface Row extends Omit<NonNullable<Frame["edges"]>[number], "caller" | "callee" | "attempts"> {
  readonly name: string;
  readonly attempts?: number;
}

/** Maximum number of endpoints or edges listed, to keep a table readable. */
const MAX_ROWS = 24;

/** Shows the use of a service's pools and locks, summed over its replicas. */
export function Resources({ group }: { readonly group: CallGroup }): ReactNode {
  const nodes = useRun((state) => state.frame?.nodes);
  const resources = sumResources(group.nodes.flatMap((node) => nodes?.[node]?.resources ?? []));
  if (resources.length === 0) return null;
  const rows = resources.map(({ name, held, size, waiting }) => ({
    key: name,
    name,
    counts: [
      formatInteger(held) + (size === undefined ? "" : ` of ${formatInteger(size)}`),
      formatInteger(waiting),
    ],
  }));
  return (
    <>
      <StaleNote />
      <CountTable
        label={`Pools and locks of ${group.name}`}
        columns={["resource", "held", "waiting"]}
        rows={rows}
      />
    </>
  );
}

/**
 * Shows the rate, errors and duration of a group's endpoints and of its incoming and outgoing calls, from the start of
 * the run to the playhead. The tables are initially open if the run has named endpoints.
 */
export function CallTables({ group: { name } }: { readonly group: CallGroup }): ReactNode {
  const { endpoints = [], edges = [] } = useRun((state) => state.frame) ?? {};
  const served = endpoints
    .filter(({ service }) => service === name)
    .map((totals) => ({ ...totals, name: totals.endpoint ?? name }));
  const calls = [
    ...edges.filter(({ callee }) => callee === name),
    ...edges.filter(({ caller, callee }) => caller === name && callee !== name),
  ].map((totals) => ({ ...totals, name: `${totals.caller} → ${totals.callee}` }));
  return (
    <details
      className="all-settings"
      open={endpoints.some(({ endpoint, isOperation }) => endpoint !== null && !isOperation)}
    >
      <summary>Endpoints and calls so far</summary>
      <StaleNote />
      {served.length + calls.length === 0 && <p className="quiet">No call has ended yet.</p>}
      <TotalsTable label={`Endpoints of ${name}`} counted="finished" rows={served} />
      <TotalsTable label={`Calls to and from ${name}`} counted="calls" rows={calls} />
      <p className="quiet">Latencies cover only successes, and are accurate to 1%.</p>
    </details>
  );
}

interface TableProps {
  readonly label: string;
  readonly counted: string;
  readonly rows: readonly Row[];
}

/** Each row takes two lines, because its name and five numbers do not fit the inspector's width. */
function TotalsTable({ label, counted, rows }: TableProps): ReactNode {
  if (rows.length === 0) return null;
  return (
    <>
      <table className="replicas call-totals" aria-label={label}>
        <TableHead columns={[counted, "errors", "degraded", "p50", "p99"]} />
        {rows
          .slice(0, MAX_ROWS)
          .map(({ name, requests, attempts = requests, errors, degraded, p50Ms, p99Ms }) => (
            <tbody key={name}>
              <tr>
                <th scope="rowgroup" colSpan={5}>
                  {name}{" "}
                  <span className="second">
                    mean <MeanRate count={requests} />
                    {attempts !== requests && `, ${formatInteger(attempts)} attempts`}
                  </span>
                </th>
              </tr>
              <tr>
                <td>{formatInteger(requests)}</td>
                <td className={errors > 0 ? "look-fault" : undefined}>{formatInteger(errors)}</td>
                <td>{formatInteger(degraded)}</td>
                <td>{formatLatency(p50Ms)}</td>
                <td>{formatLatency(p99Ms)}</td>
              </tr>
            </tbody>
          ))}
      </table>
      {rows.length > MAX_ROWS && <p className="quiet">and {formatInteger(rows.length - MAX_ROWS)} more</p>}
    </>
  );
}

function MeanRate({ count }: { readonly count: number }): ReactNode {
  return usePlayhead(({ timeUs }) => formatRate(timeUs === 0 ? 0 : (count * 1e6) / timeUs));
}

function formatLatency(ms: number | null): string {
  return ms === null ? "–" : formatMetric("server-latency p50", ms);
}
