import type { Figure } from "./published.ts";

export const tableHead = line("what", "figure", "expected", "tolerance", "measured", "");

/** Formats one figure as a row of the validation table. */
export function tableRow(
  what: string,
  { name, unit, expected, tolerance }: Pick<Figure, "name" | "unit" | "expected" | "tolerance">,
  value: number,
  isMet: boolean,
): string {
  return line(
    what,
    name,
    `${formatFigureValue(expected)} ${unit}`,
    tolerance,
    `${formatFigureValue(value)} ${unit}`,
    isMet ? "✓" : "✗",
  );
}

function line(...cells: readonly [string, string, string, string, string, string]): string {
  const widths = [52, 15, 14, 14, 14, 1];
  return cells.map((cell, index) => cell.padEnd(widths[index]!)).join(" ");
}

export function formatFigureValue(value: number): string {
  return value.toFixed(Math.abs(value) >= 100 ? 1 : 3);
}
