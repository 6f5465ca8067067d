import type { ReactNode } from "react";

/** A title, or a title with the class of its cell. The title of a `visually-hidden` column is for screen readers. */
export type Column = string | readonly [title: string, className: string];

/** The header row of a table. Skips columns that are false. */
export function TableHead({ columns }: { readonly columns: readonly (Column | false)[] }): ReactNode {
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
