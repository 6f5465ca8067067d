import type { ComponentProps, ReactNode } from "react";

/** A title, or a title with the class of its cell. The title of a `visually-hidden` column is for screen readers. */
export type Column = string | readonly [title: string, className: string];

interface Props extends ComponentProps<"table"> {
  readonly caption?: string;
  readonly columns: readonly (Column | false)[];
}

/** A table with one header row. The children are the rows of its body. */
export function DataTable({ caption, columns, children, ...table }: Props): ReactNode {
  return (
    <table {...table}>
      {caption !== undefined && <caption>{caption}</caption>}
      <TableHead columns={columns} />
      <tbody>{children}</tbody>
    </table>
  );
}

/** The header row of a table. Skips columns that are false. */
export function TableHead({ columns }: Pick<Props, "columns">): ReactNode {
  const cells = columns.map((column, index) => {
    if (column === false) return null;
    const [title, className] = typeof column === "string" ? [column] : column;
    const isHidden = className === "visually-hidden";
    return (
      // oxlint-disable-next-line react/no-array-index-key -- Titles can repeat, and columns never move.
      <th key={index} scope="col" className={isHidden ? undefined : className}>
        {isHidden ? <span className={className}>{title}</span> : title}
      </th>
    );
  });
  return (
    <thead>
      <tr>{cells}</tr>
    </thead>
  );
}
