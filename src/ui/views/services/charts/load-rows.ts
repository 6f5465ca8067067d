import { formatTime, pluralize } from "../../../../base/index.ts";
import { formatInteger, formatRate } from "../../../shared/format/time.ts";
import { formatCovered } from "../data/load-labels.ts";
import type { ChartedGauge, ServicePoint } from "../../../../session/index.ts";

type Values = readonly (number | undefined)[];

/** One series in a chart row. */
export interface Shape {
  readonly variant:
    | "flow"
    | "retries"
    | "good"
    | "burn"
    | "outline"
    | "line"
    | "dashed"
    | "unheard"
    | "limit";
  readonly values: Values;
  /** Baseline of a stacked area. Default: the axis. */
  readonly from?: Values;
  /** Label drawn at the start of the series. */
  readonly label?: string;
}

/** A chart row that shows one quantity over time. */
export interface LoadRow {
  readonly id: string;
  readonly title: string;
  readonly detail: string;
  readonly shapes: readonly Shape[];
  /** Upper bound of the scale. Default: the largest value. */
  readonly top?: number;
  /**
   * Whether the second line of text from `format` must always be shown, because the value on the first line is
   * misleading without it. For example, a latency needs the fraction of requests that it covers. If set, narrow screens
   * show the second line in place of the row's title.
   */
  readonly needsSecondaryText?: boolean;
  /** Whether this row shows a gauge reading, such as a queue length, rather than a rate. */
  readonly isGauge?: boolean;
  /** Formats the value at a bin as primary and secondary text. */
  readonly format: (bin: number) => readonly [strong: string, more: string];
}

/** The maximum of each gauge in each bin, at any single replica. */
export interface Peaks {
  readonly byBin: readonly Readonly<Record<ChartedGauge, number>>[];
  readonly isReplicated: boolean;
}

/** The title of each gauge's row, and the text for its current value. */
const GAUGE_LABELS: Readonly<Record<ChartedGauge, readonly [string, (value: number) => string]>> = {
  queued: ["queue length", (count) => `${formatInteger(count)} queued`],
  "consumer-lag": ["consumer lag", (count) => `lag ${formatInteger(count)}`],
  age: ["message age", (us) => `oldest ${us > 0 ? formatTime(us) : "–"}`],
  entries: ["cache size", (count) => pluralize(Math.round(count), "entry", "entries")],
};

/**
 * Returns a row that draws a gauge's peak in each bin, so that a burst between two samples is visible.
 *
 * @param current - The gauge's value for the whole system at the end of each bin.
 */
export function gaugeRow(
  gauge: ChartedGauge,
  current: readonly number[],
  { byBin, isReplicated }: Peaks,
): LoadRow {
  const values = byBin.map((peaks) => peaks[gauge]);
  const [title, formatCurrent] = GAUGE_LABELS[gauge];
  const isAge = gauge === "age";
  const format = (value = 0): string => (isAge && value > 0 ? formatTime(value) : formatInteger(value));
  return {
    id: gauge,
    title,
    detail: isReplicated ? "peak per replica" : "peak",
    shapes: [{ variant: isAge ? "line" : "flow", values }],
    needsSecondaryText: true,
    isGauge: true,
    format: (bin) => [
      formatCurrent(current[bin] ?? 0),
      `${isReplicated ? "replica peak" : "peak"} ${format(values[bin])}`,
    ],
  };
}

/**
 * Returns the chart rows that apply to a service. A metrics-only run has no individual latencies, so it shows their
 * mean.
 */
export function loadRowsOf(
  points: readonly ServicePoint[],
  peaks: Peaks,
  { hasClients, isCounted }: Record<"hasClients" | "isCounted", boolean>,
): readonly LoadRow[] {
  const of = <Name extends keyof ServicePoint>(name: Name): ServicePoint[Name][] =>
    points.map((point) => point[name]);
  const [offered, retries, done, inTime, waiting] = [
    of("offered"),
    of("retries"),
    of("done"),
    of("inTime"),
    of("waiting"),
  ];
  const [capacity, p50, p99, residenceUs] = [of("capacity"), of("p50"), of("p99"), of("residenceUs")];
  const [attempts, burn, coverage] = [of("attempts"), of("burn"), of("coverage")];
  const first = offered.map((all, bin) => all - retries[bin]!);
  const rate = (values: Values, bin: number): string => formatRate(values[bin] ?? 0);
  const time = (us: number | undefined): string => (us === undefined ? "–" : formatTime(us));
  const decades = burn.map(decadesOf);
  const allowed = burn.map(() => ALLOWED);
  const rows: LoadRow[] = [
    {
      id: "offered",
      title: "offered load",
      detail: "per second",
      shapes: [
        { variant: "flow", values: first },
        { variant: "retries", values: offered, from: first },
        { variant: "limit", values: capacity, label: "capacity" },
      ],
      format: (bin) => [rate(offered, bin), `retries ${rate(retries, bin)}`],
    },
    {
      id: "served",
      title: "served",
      needsSecondaryText: true,
      detail: "per second",
      shapes: [
        ...(hasClients && inTime.some((value) => value !== undefined)
          ? [{ variant: "good", values: inTime } as const]
          : []),
        { variant: "outline", values: done },
      ],
      format: (bin) =>
        hasClients && inTime[bin] !== undefined
          ? [`goodput ${rate(inTime, bin)}`, `served ${rate(done, bin)}`]
          : [rate(done, bin), ""],
    },
    gaugeRow("queued", waiting, peaks),
  ];
  if (!hasClients) return rows;
  return [
    ...rows,
    isCounted
      ? {
          id: "latency",
          title: "time in system",
          detail: "mean",
          shapes: [{ variant: "line", values: residenceUs }],
          format: (bin) => [time(residenceUs[bin]), ""],
        }
      : {
          id: "latency",
          title: "latency",
          detail: "p50, p99",
          needsSecondaryText: true,
          shapes: [
            { variant: "line", values: p50 },
            { variant: "dashed", values: p99 },
            { variant: "unheard", values: residenceUs },
          ],
          format: (bin) =>
            residenceUs[bin] === undefined
              ? [
                  `${time(p50[bin])}, ${time(p99[bin])}`,
                  coverage[bin] === undefined ? "" : formatCovered(coverage[bin]),
                ]
              : [`${time(residenceUs[bin])} in system`, inTime[bin] === 0 ? "no goodput" : ""],
        },
    {
      id: "attempts",
      title: "attempts",
      detail: "per request",
      shapes: [{ variant: "line", values: attempts }],
      // Show two measures of retry amplification:
      //
      // - The number of attempts per completed request. It is slow to react when the service stalls, because the
      //   stalled requests have not completed yet.
      // - The ratio of all attempts to first attempts. It reacts immediately.
      format: (bin) => [
        attempts[bin] === undefined ? "none completed" : `${attempts[bin].toFixed(1)} per request`,
        first[bin]! > 0 ? `${(offered[bin]! / first[bin]!).toFixed(1)}× first attempts` : "",
      ],
    },
    {
      id: "budget",
      title: "error budget",
      detail: "burn rate",
      shapes: [
        { variant: "burn", values: decades.map((value = 0) => Math.max(ALLOWED, value)), from: allowed },
        { variant: "line", values: decades },
        { variant: "limit", values: allowed, label: "1×" },
      ],
      top: DECADES,
      format: (bin) => [formatBurnRate(burn[bin]), ""],
    },
  ];
}

/**
 * Burn rates are plotted on a logarithmic scale from 0.1 to 1,000, which spans `DECADES` powers of ten. `ALLOWED` is
 * the plotted height of the allowed burn rate of 1, which is one power of ten above the bottom of the scale.
 */
const DECADES = 4;
const ALLOWED = 1;

function decadesOf(burnRate: number | undefined): number | undefined {
  return burnRate && Math.min(DECADES, Math.max(0, Math.log10(burnRate) + ALLOWED));
}

function formatBurnRate(rate: number | undefined): string {
  if (rate === undefined) return "–";
  return `${rate < 10 ? Number(rate.toFixed(1)) : formatInteger(rate)}×`;
}

/** Returns the upper bound of a row's scale: its fixed `top`, or else the largest value shown. */
export function topOf({ shapes, top: fixedTop }: LoadRow, shown: number): number {
  if (fixedTop !== undefined) return fixedTop;
  let top = 0;
  for (const { values } of shapes)
    for (let bin = 0; bin < shown; bin++) top = Math.max(top, values[bin] ?? 0);
  return top > 0 ? top : 1;
}
