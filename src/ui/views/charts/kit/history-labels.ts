import { spread } from "./labels.ts";
import { thin, type Wish } from "./thin-labels.ts";

interface BarWish extends Wish {
  /** Whether the label is kept in preference to others. */
  readonly isImportant?: boolean;
}

/** A label may be this many of its own widths from its bar. Beyond that, it would seem to belong to another. */
const MAX_SHIFT = 0.75;

/**
 * Places the labels of a lane's bars in one or two rows, such that none overlap. Uses the second row only if the first
 * does not suffice, and drops labels only if both do not. Returns undefined for a dropped label.
 */
export function placeBarLabels(
  wishes: readonly BarWish[],
  maxRows: 1 | 2,
  from: number,
  to: number,
): ({ readonly at: number; readonly row: number } | undefined)[] {
  const inRows = (rows: number, maxShift: number): { at: number; row: number }[] | undefined => {
    const byRow = Array.from({ length: rows }, (_, row) =>
      wishes.filter((__, index) => index % rows === row),
    );
    const centers = byRow.map((own) => spread(own, from, to));
    const places = wishes.map((_, index) => ({
      row: index % rows,
      at: centers[index % rows]![Math.floor(index / rows)]!,
    }));
    const fits = wishes.every(({ at, size }, index) => {
      const center = places[index]!.at;
      return Math.abs(center - at) <= maxShift * size && center + size / 2 <= to + 1e-6;
    });
    return fits ? places : undefined;
  };
  const complete = inRows(1, MAX_SHIFT / 2) ?? inRows(maxRows, MAX_SHIFT);
  if (complete !== undefined) return complete;
  const places = wishes.map((): { at: number; row: number } | undefined => undefined);
  let rest = Array.from(wishes.keys()).sort(
    (a, b) => Number(wishes[b]!.isImportant ?? false) - Number(wishes[a]!.isImportant ?? false),
  );
  for (let row = 0; row < maxRows; row++) {
    const centers = thin(
      rest.map((index) => wishes[index]!),
      from,
      to,
    );
    for (const [rank, at] of centers.entries()) if (at !== undefined) places[rest[rank]!] = { at, row };
    rest = rest.filter((index) => places[index] === undefined);
  }
  return places;
}
