import type { ReactNode } from "react";
import { formatInteger } from "../../../shared/format/time.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { StaleNote } from "../../common/stale-frame.tsx";
import type { CallGroup } from "../../../../session/index.ts";

/**
 * Shows a stream's partitions for each consumer group: the assigned consumer, committed offset, end offset, and lag.
 */
export function Partitions({ group: { nodes } }: { readonly group: CallGroup }): ReactNode {
  const partitions = useRun((state) => state.frame?.nodes[nodes[0]!]?.partitions) ?? [];
  const readers = partitions[0]?.readers ?? [];
  const tables = readers.map(({ name }, groupIndex) => (
    <table key={name} className="replicas" aria-label={`Partitions, as ${name} reads them`}>
      <thead>
        <tr>
          <th scope="col">{name}</th>
          <th scope="col">committed</th>
          <th scope="col">end</th>
          <th scope="col">lag</th>
        </tr>
      </thead>
      <tbody>
        {partitions.slice(0, MAX_PARTITIONS).map(({ end, readers: all }, partition) => {
          const { consumer, committed, done } = all[groupIndex]!;
          return (
            // A partition is identified by its index.
            // oxlint-disable-next-line react/no-array-index-key
            <tr key={partition}>
              <th scope="row">
                {partition} <small className="second">{consumer ?? "none"}</small>
              </th>
              <td>{formatInteger(committed)}</td>
              <td>{formatInteger(end)}</td>
              <td>{formatInteger(end - done)}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  ));
  return (
    <>
      <StaleNote />
      {tables}
      {partitions.length > MAX_PARTITIONS && (
        <p className="quiet">and {formatInteger(partitions.length - MAX_PARTITIONS)} more</p>
      )}
    </>
  );
}

/** Maximum number of partitions listed, to keep the table readable. */
const MAX_PARTITIONS = 16;
