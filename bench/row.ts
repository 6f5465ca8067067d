import { isServing, type Speed } from "./measure.ts";

/**
 * A formatted row of the results table. `met` is undefined if there is no target.
 *
 * `--baseline` also reads `what` and `ours` from the rows of older commits (scripts/baseline.js). Do not rename these
 * two fields, and keep the number at the start of `ours`.
 */
export interface Row {
  readonly what: string;
  readonly ours: string;
  readonly target: string;
  /** Comparisons with peers and baselines measured in the same run. */
  readonly comparison: string;
  readonly met: boolean | undefined;
}

/** A competitor's speed in the same run. `atLeast` is the target ratio of our speed to theirs. */
export interface Peer {
  readonly name: string;
  readonly speed: Speed;
  readonly atLeast?: number | undefined;
}

interface Figure {
  readonly what: string;
  /** The measurement in `unit`, with an optional spread. */
  readonly value: number;
  readonly spread?: readonly [low: number, high: number];
  readonly unit: string;
  readonly atLeast?: number | undefined;
  readonly atMost?: number | undefined;
  readonly comparison?: string;
  /** Whether the comparisons in `comparison` meet their targets. */
  readonly comparisonMet?: boolean;
}

/** Reports a speed in units per second. */
export function reportSpeed(
  what: string,
  unit: string,
  speed: Speed,
  atLeast: number | undefined,
  peers: readonly Peer[] = [],
): void {
  const ratios = peers.map((peer) => ({ ...peer, ratio: speed.perSecond / peer.speed.perSecond }));
  reportFigure({
    what,
    value: speed.perSecond,
    spread: [speed.slow, speed.fast],
    unit,
    ...(atLeast === undefined ? {} : { atLeast }),
    comparison: ratios.map(formatPeer).join("; "),
    comparisonMet: ratios.every(({ ratio, atLeast: wanted = 0 }) => ratio >= wanted),
  });
}

/** Reports a speed as nanoseconds per unit. */
export function reportNs(what: string, speed: Speed, atMost: number): void {
  const ns = (perSecond: number): number => 1e9 / perSecond;
  reportFigure({
    what,
    value: ns(speed.perSecond),
    spread: [ns(speed.fast), ns(speed.slow)],
    unit: "ns",
    atMost,
  });
}

/** Reports a speed as seconds per unit. */
export function reportSeconds(what: string, speed: Speed, atMost: number): void {
  reportFigure({
    what,
    value: 1 / speed.perSecond,
    spread: [1 / speed.fast, 1 / speed.slow],
    unit: "s",
    atMost,
  });
}

/** Reports the median and 99th percentile of durations in milliseconds. */
export function reportTimes(
  what: string,
  times: readonly number[],
  { median, p99 }: { readonly median?: number; readonly p99?: number } = {},
): void {
  const slowest = quantile(times, 0.99);
  reportFigure({
    what,
    value: quantile(times, 0.5),
    spread: [quantile(times, 0.25), quantile(times, 0.75)],
    unit: "ms",
    ...(median === undefined ? {} : { atMost: median }),
    comparison: `p99 ${formatFigure(slowest)} ms${p99 === undefined ? "" : ` (want ≤ ${p99})`}, ${times.length} times`,
    comparisonMet: slowest <= (p99 ?? Infinity),
  });
}

function quantile(values: readonly number[], fraction: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.round(fraction * (sorted.length - 1))]!;
}

/** Sends a row to the benchmark runner, or prints it when running standalone. */
export function reportFigure(figure: Figure): void {
  const { what, value, spread, unit, atLeast, atMost, comparison = "", comparisonMet = true } = figure;
  const limits = [
    ...(atLeast === undefined ? [] : [`≥ ${formatFigure(atLeast)}`]),
    ...(atMost === undefined ? [] : [`≤ ${formatFigure(atMost)}`]),
  ];
  const isMet = value >= (atLeast ?? -Infinity) && value <= (atMost ?? Infinity) && comparisonMet;
  const quartiles = spread === undefined ? "" : ` (${formatFigure(spread[0])} – ${formatFigure(spread[1])})`;
  report({
    what,
    ours: `${formatFigure(value)} ${unit}${quartiles}`,
    target: limits.join(", "),
    comparison,
    met: limits.length > 0 || comparison.includes("want") ? isMet : undefined,
  });
}

/** Reports that a benchmark was skipped, with the reason. */
export function reportMissing(what: string, why: string): void {
  report({ what, ours: "–", target: "", comparison: why, met: undefined });
}

/** Reports a target as missed because its work could not be done, with the reason. */
export function reportFailure(what: string, why: string): void {
  report({ what, ours: "–", target: "", comparison: why, met: false });
}

function report(row: Row): void {
  if (isServing) return;
  if (process.send === undefined) console.log(Object.values(row).join(" | "));
  else process.send(row);
}

function formatPeer({ name, speed, ratio, atLeast }: Peer & { ratio: number }): string {
  const wanted = atLeast === undefined ? "" : ` (want ≥ ${atLeast})`;
  return `${name} ${formatFigure(speed.perSecond)}: ${ratio.toFixed(2)}×${wanted}`;
}

/** Formats a number with about three significant digits, such as `4.71M`, `850k` or `23.4`. */
export function formatFigure(value: number): string {
  if (value >= 1e6) return `${digits(value / 1e6)}M`;
  if (value >= 1e4) return `${digits(value / 1e3)}k`;
  return digits(value);
}

function digits(value: number): string {
  if (Number.isInteger(value)) return String(value);
  if (Math.abs(value) < 0.1) return value.toFixed(4);
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}
