/** Formats rows as lines, padding each column to its widest cell. */
export function formatTable(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [at, cell] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, cell.length);
  return rows.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at]!))
      .join("  ")
      .trimEnd(),
  );
}

/** Formats one line of the labeled block at the top of a report. The labels of all commands have the same width. */
export function formatField(label: string, text: string): string {
  return `  ${label.padEnd("fingerprint".length)}  ${text}`;
}
