import { formatTime } from "../../../base/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { goToEvent } from "../../run/state/player.ts";
import { runNow } from "../../run/state/run-store.ts";
import {
  MESSAGE_FAMILIES,
  type Completion,
  type MessageFamily,
  type RunBins,
  type BinCounter,
} from "../../../session/index.ts";

/** One line of a chart. The dash pattern distinguishes lines without relying on color. */
export interface Series {
  readonly label: string;
  /** CSS custom property, such as `--leader`. */
  readonly color: string;
  readonly dash?: readonly number[];
  /** Value per bin, or null for a bin without data. */
  readonly values: ArrayLike<number | null>;
}

/** A chart of a metric over the duration of a run. */
export interface Chart {
  readonly id: string;
  readonly title: string;
  readonly series: readonly Series[];
  /** Whether to draw a step line, which holds each value until the next bin. */
  readonly isStepped?: boolean;
  readonly formatValue: (value: number) => string;
  /** Returns additional text about a bin. */
  readonly note?: (bin: number) => string;
  /**
   * Called when the user clicks a time bin. Seeks to a representative event in that bin, such as the completion of its
   * slowest operation. Returns false if there is none.
   */
  readonly goTo: (bin: number) => boolean;
}

/** Returns the charts for which the run has data. */
export function chartsOf(bins: RunBins): Chart[] {
  return [
    latency(bins),
    completions(bins),
    messages(bins),
    messagesInFlight(bins),
    losses(bins),
    terms(bins),
  ].filter((chart) => chart.series.length > 0);
}

function latency(bins: RunBins): Chart {
  const all = Array.from({ length: bins.bins.count }, (_, bin) => bin);
  const isEmpty = Object.values(bins.completed).every(({ total }) => total === 0);
  const at = (fraction: number): (number | null)[] => all.map((bin) => bins.latency(bin, fraction));
  return {
    id: "latency",
    title: "Latency of operations",
    series: isEmpty
      ? []
      : [
          { label: "p50", color: "--ink-2", values: at(0.5) },
          { label: "p99", color: "--ink", dash: [5, 3], values: at(0.99) },
        ],
    note: (bin) => {
      const count = Object.values(bins.completed).reduce((sum, { counts }) => sum + counts[bin]!, 0);
      return count === 0
        ? ""
        : `100% of ${formatInteger(count)} completed, ${formatInteger(bins.completed.ok.counts[bin]!)} ok`;
    },
    formatValue: (us) => (us === 0 ? "0" : formatTime(us)),
    goTo: (bin) => goToOperation(bins.slowestOperation(bin)),
  };
}

const COMPLETIONS: Readonly<Record<Completion, Pick<Series, "label" | "color" | "dash">>> = {
  ok: { label: "ok", color: "--ok" },
  fail: { label: "fail", color: "--fail", dash: [5, 3] },
  info: { label: "unknown", color: "--info", dash: [2, 2] },
};

function completions(bins: RunBins): Chart {
  const kinds = (Object.keys(COMPLETIONS) as Completion[]).filter((kind) => bins.completed[kind].total > 0);
  return {
    id: "completions",
    title: "Operations completed per second",
    series: kinds.map((kind) => ({ ...COMPLETIONS[kind], values: bins.perSecond(bins.completed[kind]) })),
    formatValue: formatRate,
    // A click seeks to the bin's first failed operation if there is one, because failures are more informative than
    // successes.
    goTo: (bin) => goToFirst(bin, bins.completed.fail, bins.completed.info, bins.completed.ok),
  };
}

const FAMILIES: Readonly<Record<MessageFamily, Pick<Series, "label" | "color" | "dash">>> = {
  append: { label: "append", color: "--msg-append" },
  vote: { label: "vote", color: "--msg-vote", dash: [7, 3] },
  client: { label: "client", color: "--msg-client", dash: [2, 2] },
  other: { label: "other", color: "--ink-3" },
};

function messages(bins: RunBins): Chart {
  const families = MESSAGE_FAMILIES.filter((family) => bins.sent[family].total > 0);
  const counters = families.map((family) => bins.sent[family]);
  return {
    id: "messages",
    title: "Messages sent per second",
    series: families.map((family) => ({ ...FAMILIES[family], values: bins.perSecond(bins.sent[family]) })),
    formatValue: formatRate,
    goTo: (bin) => goToFirst(bin, ...counters),
  };
}

function messagesInFlight(bins: RunBins): Chart {
  const values = bins.peakInFlight();
  return {
    id: "in-flight",
    title: "Messages in flight or queued",
    series: values.some((value) => value > 0) ? [{ label: "peak", color: "--ink-2", values }] : [],
    formatValue: formatInteger,
    goTo: (bin) => goToTime((bin + 1) * bins.bins.widthUs),
  };
}

function losses(bins: RunBins): Chart {
  const { lost } = bins;
  return {
    id: "losses",
    title: "Messages dropped per second",
    series: lost.total === 0 ? [] : [{ label: "dropped", color: "--fault", values: bins.perSecond(lost) }],
    formatValue: formatRate,
    goTo: (bin) => goToFirst(bin, lost),
  };
}

function terms(bins: RunBins): Chart {
  const values = bins.terms();
  return {
    id: "terms",
    title: "Highest term",
    note: (bin) => bins.leader(bin),
    series: values.some((value) => value > 0) ? [{ label: "term", color: "--ink", values }] : [],
    isStepped: true,
    formatValue: formatInteger,
    goTo: (bin) => goToEventOf(bins.roleEvent(bin)) || goToTime((bin + 1) * bins.bins.widthUs),
  };
}

function formatRate(value: number): string {
  return `${value >= 100 ? formatInteger(value) : Number(value.toPrecision(3))}/s`;
}

function goToFirst(bin: number, ...counters: readonly BinCounter[]): boolean {
  const events = counters.map((counter) => counter.firstEvent(bin));
  return goToEventOf(events.find((event) => event >= 0) ?? -1);
}

function goToEventOf(event: number): boolean {
  if (event >= 0) goToEvent(event);
  return event >= 0;
}

/** Navigates to the operation's completion event, where its latency and outcome are known. */
function goToOperation(index: number): boolean {
  const operation = runNow().data?.operations.all[index];
  if (operation === undefined) return false;
  goToEvent(operation.completeEvent, { kind: "operation", index });
  return true;
}

function goToTime(us: number): boolean {
  const event = runNow().data?.columns.lastAt(us) ?? -1;
  return goToEventOf(event);
}
