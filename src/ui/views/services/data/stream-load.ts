import { formatTime } from "../../../../base/index.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import type { CallGroup } from "./call-graph.ts";
import type { LabelVariants } from "../graph/pack-labels.ts";
import { RATE_WINDOW_US, type RunLoad, type SampledFact } from "./run-load.ts";

/** A stream's load and consumer lag at one sample. Rates are per second, averaged over the last few seconds. */
export interface StreamLoad {
  readonly arrived: number;
  readonly processed: number;
  readonly redelivered: number;
  /** Messages that consumer groups have abandoned so far. */
  readonly lost: number;
  /** Messages not yet processed by the slowest consumer group. */
  readonly lag: number;
  /** Age of the oldest unprocessed message. */
  readonly ageUs: number;
  /** Number of rebalances so far, caused by consumers joining or leaving. */
  readonly rebalances: number;
}

export function streamLoad(
  load: RunLoad,
  { name, nodes }: CallGroup,
  row: number,
  meanUs = RATE_WINDOW_US,
): StreamLoad {
  const rate = (measure: string): number => load.rate(name, measure, row, meanUs) ?? 0;
  const valueAtRow = (measure: string): number => load.series(name).at(measure, row) ?? 0;
  return {
    arrived: rate("offered"),
    processed: rate("processed"),
    redelivered: rate("redelivered"),
    lost: valueAtRow("lost"),
    lag: valueAtRow("consumer-lag"),
    ageUs: Math.max(0, ...load.levels("age", nodes, row)),
    rebalances: valueAtRow("rebalances"),
  };
}

export function formatStreamLabels({ lag, ageUs, redelivered, lost }: StreamLoad): readonly LabelVariants[] {
  const [behind, again, gone] = [lag, redelivered, lost].map(formatMean);
  const age = formatTime(ageUs);
  return [
    lag < 0.5 ? ["no lag"] : [`${behind} behind`],
    lag < 0.5 ? [] : [`oldest: ${age}`, `age ${age}`],
    redelivered === 0 ? [] : [`${again} redelivered`, `${again} again`],
    lost < 0.5 ? [] : [`${gone} lost`],
  ];
}

export function streamFacts(now: StreamLoad): readonly SampledFact[] {
  const rate = (value: number): string => `${formatMean(value)}/s`;
  return [
    { label: "lag", isLevel: true, value: formatInteger(now.lag), isLong: true },
    {
      label: "oldest message age",
      isLevel: true,
      value: now.lag > 0 ? formatTime(now.ageUs) : "–",
      isLong: true,
    },
    { label: "arrivals", value: rate(now.arrived) },
    { label: "processed", value: rate(now.processed) },
    { label: "redelivered", value: rate(now.redelivered) },
    { label: "lost", value: formatInteger(now.lost) },
    { label: "rebalances so far", value: formatInteger(now.rebalances), isLong: true },
  ];
}
