import type { ReactNode } from "react";
import { countText } from "../../../shared/format/time.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { StaleNote } from "../../common/stale-frame.tsx";
import type { CallGroup } from "./call-graph.ts";

/**
 * Shows a stream's partitions for each consumer group: the assigned consumer, committed offset, end offset, and lag.
 */
export function Partitions({ group: { nodes } }: { readonly group: CallGroup }): ReactNode {
  const partitions = useRun((state) => state.frame?.nodes[nodes[0]!]?.partitions) ?? [];
  const readers = partitions[0]?.readers ?? [];
  const tables = readers.map(({ name }, place) => (
    <table key={name} className="replicas" aria-label={`Partitions, as ${name} reads them`}>
      <thead>
        <tr>
          <th scope="col">{name}</th>
          <th scope="col">committed</th>
          <th scope="col">end</th>
          <th scope="col">behind</th>
        </tr>
      </thead>
      <tbody>
        {partitions.slice(0, MOST_PARTITIONS).map(({ end, readers: all }, partition) => {
          const { consumer, committed, done } = all[place]!;
          return (
            // A partition is identified by its index.
            // oxlint-disable-next-line react/no-array-index-key
            <tr key={partition}>
              <th scope="row">
                {partition} <small className="second">{consumer ?? "nobody"}</small>
              </th>
              <td>{countText(committed)}</td>
              <td>{countText(end)}</td>
              <td>{countText(end - done)}</td>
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
      {partitions.length > MOST_PARTITIONS && (
        <p className="quiet">and {countText(partitions.length - MOST_PARTITIONS)} more</p>
      )}
    </>
  );
}

/** Limit that keeps the table readable. */
const MOST_PARTITIONS = 16;
