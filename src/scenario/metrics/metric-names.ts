import { KNOWN_METRICS } from "./known-metrics.ts";
import type { GaugeRange, Scope, Unit } from "./metric.ts";

/** The metadata that the parser needs about a metric, without its implementation. */
interface KnownMetric {
  readonly unit: Unit;
  readonly hasWindow: boolean;
  readonly scope: Scope | undefined;
  /** Whether the metric requires a fully recorded run. */
  readonly needsHistory: boolean;
  /**
   * Whether the metric is computed from periodic samples of the nodes' counters and gauges, initially taken every 100
   * ms. Its time span must then start and end at times when a sample is taken.
   */
  readonly isSampled: boolean;
  /** Whether the metric is derived from the recovery verdict. */
  readonly readsRecovery: boolean;
  /**
   * Whether the metric is the time until a gauge reaches a threshold that the user specifies, as in
   * `time-until queue-length >= 100`.
   */
  readonly hasLevel: boolean;
  /** Whether a run without a history must keep a tally (aggregated operation counters) to compute the metric. */
  readonly usesTally: boolean;
  /**
   * Whether the metric's value is approximate in a run that only counts operations instead of recording each one
   * (`run.record: metrics`). For example, such a run estimates percentiles from a histogram.
   */
  readonly isEstimated: boolean;
}

const byName = new Map<string, KnownMetric>(
  KNOWN_METRICS.flatMap(([unit, hasWindow, scope, needs, tally, names]) => {
    const known = {
      unit,
      hasWindow,
      scope,
      needsHistory: needs === "history",
      isSampled: needs === "samples" || needs === "level",
      readsRecovery: needs === "recovery",
      hasLevel: needs === "level",
      usesTally: tally !== undefined,
      isEstimated: tally === "estimate",
    };
    return names.map((name) => [name, known] as const);
  }),
);

export const metricNames: readonly string[] = Array.from(byName.keys());

/** Returns the metadata of a metric, or undefined for an unknown name. */
export function knownMetric(name: string): KnownMetric | undefined {
  return byName.get(name);
}

/**
 * Maps a metric's name to the gauge that it is computed from. These metrics report a gauge's maximum, or the time until
 * the gauge reaches a threshold. A run reads a gauge after every event only if such a metric is requested.
 */
export const TRACKED_MEASURES: Readonly<Record<string, string>> = {
  "dead-letters": "dead-letters",
  "queue-length max": "queued",
  "queue-age max": "age",
  "consumer-lag max": "consumer-lag",
  "message-age max": "age",
  "time-until active": "active",
  "time-until queue-length": "queued",
  "time-until consumer-lag": "consumer-lag",
};

/** Returns the range of values that a `time-until` metric waits for, or undefined for any other metric. */
export function rangeOf({
  name,
  atLeast,
  atMost,
}: { readonly name: string } & Partial<GaugeRange>): GaugeRange | undefined {
  if (!knownMetric(name)!.hasLevel) return undefined;
  return { atLeast: atLeast ?? (atMost === undefined ? 1 : 0), atMost: atMost ?? Infinity };
}
