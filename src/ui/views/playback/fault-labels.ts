import type { FaultMark } from "./fault-mark-list.ts";
import { textWidth } from "../common/timeline-scale.ts";

/** A fault's label and position. Row 0 is directly above the bar, and row 1 is above row 0. */
export interface FaultLabel {
  readonly text: string;
  readonly x: number;
  readonly row: number;
}

export interface FaultLabels {
  readonly of: ReadonlyMap<FaultMark, FaultLabel>;
  readonly rows: number;
}

const MAX_ROWS = 2;
/** Gap between labels, in pixels. */
const GAP = 8;

/**
 * Lays out fault labels in one row if they all fit, and otherwise in two.
 *
 * With two rows, every label starts as just its first word. Labels are then expanded to their full text while space
 * remains. Network partitions go first because they give context for the other faults. The rest follow, longest
 * duration first.
 */
export function faultLabels(
  marks: readonly FaultMark[],
  xOf: (us: number) => number,
  size: number,
  right = Infinity,
): FaultLabels {
  const ranked = marks.toSorted(byPriority);
  const one = new LabelRows(1, xOf, size, right);
  if (ranked.every((mark) => one.place(mark, fullText(mark)))) return { of: one.labels, rows: 1 };
  const two = new LabelRows(MAX_ROWS, xOf, size, right);
  for (const mark of ranked) two.place(mark, firstWord(mark));
  for (const mark of ranked) two.place(mark, fullText(mark));
  return { of: two.labels, rows: MAX_ROWS };
}

class LabelRows {
  readonly labels = new Map<FaultMark, FaultLabel>();
  readonly #rows: number;
  readonly #xOf: (us: number) => number;
  readonly #size: number;
  readonly #right: number;

  constructor(rows: number, xOf: (us: number) => number, size: number, right: number) {
    this.#rows = rows;
    this.#xOf = xOf;
    this.#size = size;
    this.#right = right;
  }

  /**
   * Puts the label in the first row where it fits. If none does, returns false and leaves any previous label in place.
   */
  place(mark: FaultMark, text: string): boolean {
    const width = textWidth(text, this.#size);
    const x = Math.max(0, Math.min(this.#xOf(mark.fromUs), this.#right - width));
    for (let row = 0; row < this.#rows; row++) {
      if (!this.#isFree(mark, row, x, x + width)) continue;
      this.labels.set(mark, { text, x, row });
      return true;
    }
    return false;
  }

  #isFree(mark: FaultMark, row: number, from: number, to: number): boolean {
    for (const [other, label] of this.labels) {
      if (other === mark || label.row !== row) continue;
      if (to + GAP >= label.x && from <= label.x + textWidth(label.text, this.#size) + GAP) return false;
    }
    return true;
  }
}

function byPriority(a: FaultMark, b: FaultMark): number {
  return (
    Number(isPartition(b)) - Number(isPartition(a)) ||
    lengthOf(b) - lengthOf(a) ||
    Number(b.isManual) - Number(a.isManual) ||
    a.fromUs - b.fromUs
  );
}

function isPartition({ label, isInstant }: FaultMark): boolean {
  return !isInstant && /^(partition|isolate)\b/.test(label);
}

function lengthOf({ fromUs, toUs, isInstant }: FaultMark): number {
  return isInstant ? 0 : toUs - fromUs;
}

function fullText({ label, isDisabled, isManual }: FaultMark): string {
  return label + (isDisabled ? " (disabled)" : isManual ? " (manual)" : "");
}

function firstWord({ label }: FaultMark): string {
  return label.split(" ", 1)[0]!;
}
