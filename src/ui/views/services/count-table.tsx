import type { ReactNode } from "react";
import { formatInteger } from "../../shared/format/time.ts";
import { DataTable } from "../../shared/components/data-table.tsx";

interface Props {
  readonly label: string;
  readonly columns: readonly string[];
  readonly rows: readonly {
    readonly key: string | number;
    readonly name: ReactNode;
    readonly counts: readonly string[];
  }[];
}

/** Maximum number of rows listed, to keep a table readable. */
const MAX_ROWS = 16;

/** Shows counts for each replica, partition, pool or lock of a system. */
export function CountTable({ label, columns, rows }: Props): ReactNode {
  return (
    <>
      <DataTable className="replicas" aria-label={label} columns={columns}>
        {rows.slice(0, MAX_ROWS).map(({ key, name, counts }) => (
          <tr key={key}>
            <th scope="row">{name}</th>
            {columns.slice(1).map((title, index) => (
              <td key={title}>{counts[index]}</td>
            ))}
          </tr>
        ))}
      </DataTable>
      {rows.length > MAX_ROWS && <p className="quiet">and {formatInteger(rows.length - MAX_ROWS)} more</p>}
    </>
  );
}
