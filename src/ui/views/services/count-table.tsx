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
  /** The number of items, if `rows` has only the first. */
  readonly total?: number;
}

/** Maximum number of rows listed, to keep a table readable. */
export const MAX_ROWS = 16;

/** Shows counts for each replica, partition, pool or lock of a system. */
export function CountTable({ label, columns, rows, total = rows.length }: Props): ReactNode {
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
      {total > MAX_ROWS && <p className="quiet">and {formatInteger(total - MAX_ROWS)} more</p>}
    </>
  );
}
