import { err, ok, parseDuration, type Result } from "../../base/index.ts";

/** A range of parameter values in one unit, such as `100/s..900/s`. `low` < `high`. */
export interface ValueRange {
  readonly low: number;
  readonly high: number;
  /** The suffix of each value: `/s`, `ms`, or empty. */
  readonly unit: string;
}

export const RANGE_FORMS = ["100/s..900/s", "50ms..2s", "0..0.3", "1..64"];

const VALUE = /^(-?(?:\d+(?:\.\d+)?|\.\d+))\s*(\D*)$/;

/**
 * Parses a range such as `100/s..900/s`. A unit on only the upper bound applies to both. Returns a sentence on error.
 */
export function parseRange(text: string): Result<ValueRange, string> {
  const ends = text.split("..").map((end) => VALUE.exec(end.trim()));
  const [from, to] = ends;
  if (ends.length !== 2 || !from || !to) return err(`"${text}" is not a range`);
  const unit = to[2]!;
  const scale = from[2] === "" || from[2] === unit ? 1 : scaleOf(from[2]!, unit);
  if (scale === undefined) return err(`the ends of "${text}" have different units`);
  // If the two bounds have different time units, as in `50ms..2s`, express both in the smaller unit (here, ms).
  const range =
    scale <= 1
      ? { low: Number(from[1]), high: Number(to[1]) / scale, unit: from[2] === "" ? unit : from[2]! }
      : { low: Number(from[1]) * scale, high: Number(to[1]), unit };
  return range.low < range.high
    ? ok(range)
    : err(`the range "${text}" must go from a lower to a higher value`);
}

/** Returns the ratio of two time units, or undefined for other units. */
function scaleOf(one: string, other: string): number | undefined {
  const [a, b] = [parseDuration(`1${one}`), parseDuration(`1${other}`)];
  return a.ok && b.ok ? a.value / b.value : undefined;
}

/** Formats a value of the range in scenario syntax. */
export function rangeValue({ unit }: Pick<ValueRange, "unit">, value: number): string {
  return `${formatDecimal(value)}${unit}`;
}

/** Formats a number without floating-point noise or an exponent. */
function formatDecimal(value: number): string {
  const rounded = Number(value.toPrecision(12));
  const text = String(rounded);
  return text.includes("e") ? rounded.toFixed(12).replace(/\.?0+$/, "") : text;
}

/** Returns the largest round number (1, 2 or 5 times a power of ten) that does not exceed `limit`. */
export function roundStep(limit: number): number {
  let step = 1;
  while (step > limit) step /= 10;
  while (step * 10 <= limit) step *= 10;
  const factor = limit >= step * 5 ? 5 : limit >= step * 2 ? 2 : 1;
  return Number((step * factor).toPrecision(12));
}
