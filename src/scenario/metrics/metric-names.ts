import type { ProgramMetric, TrackedGauge } from "../../runtime/index.ts";
import { programs, storageSupport } from "../programs.ts";
import { FRACTION_METRICS, KNOWN_METRICS, PROGRAM_METRIC_UNITS } from "./known-metrics.ts";
import type { CallSide, GaugeRange, Scope, Unit } from "./metric.ts";

/** The metadata that the parser needs about a metric, without its implementation. */
interface KnownMetric {
  readonly unit: Unit;
  readonly isFraction: boolean;
  readonly hasWindow: boolean;
  readonly scope: Scope | undefined;
  /** Whether the metric requires a fully recorded run. */
  readonly needsHistory: boolean;
  /** Whether the metric is an amount of money. */
  readonly needsPrices: boolean;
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
  /** See `Metric.side`. */
  readonly side?: CallSide | undefined;
}

const byName = new Map<string, KnownMetric>(
  KNOWN_METRICS.flatMap(([unit, hasWindow, scope, needs, tally, names]) => {
    const known = {
      unit,
      hasWindow,
      scope,
      needsHistory: needs === "history",
      needsPrices: needs === "prices",
      isSampled: needs === "samples" || needs === "level",
      readsRecovery: needs === "recovery",
      hasLevel: needs === "level",
      usesTally: tally !== undefined,
      isEstimated: tally === "estimate",
      side: needs === "server" || needs === "caller" || needs === "resource" ? needs : undefined,
    };
    return names.map((name) => [name, { ...known, isFraction: FRACTION_METRICS.includes(name) }] as const);
  }),
);

const declaredByPrograms = new WeakMap<object, ReadonlyMap<string, ProgramMetric>>();

/** Returns the metrics that the loaded programs and storage engines declare, by name. */
export function programMetrics(): ReadonlyMap<string, ProgramMetric> {
  const declared =
    declaredByPrograms.get(programs) ??
    new Map(
      [
        ...Object.values(programs).flatMap(({ metrics = [] }) => metrics),
        ...(storageSupport?.STORAGE_METRICS ?? []),
      ].map((metric) => [metric.name, metric] as const),
    );
  declaredByPrograms.set(programs, declared);
  return declared;
}

/** Returns the names of the metrics that a scenario can request: the common ones and those of the loaded programs. */
export function metricNames(): readonly string[] {
  return [...byName.keys(), ...programMetrics().keys()];
}

/**
 * Returns the metadata of a metric, or undefined for an unknown name. It also covers built-in programs that are not
 * loaded, because the web app's main thread formats metrics but loads no programs.
 */
export function knownMetric(name: string): KnownMetric | undefined {
  const declared = programMetrics().get(name);
  const unit = declared === undefined ? PROGRAM_METRIC_UNITS.get(name) : unitOf(declared);
  if (unit === undefined) return byName.get(name);
  return {
    unit,
    isFraction: declared?.kind === "derived" ? declared.isFraction === true : FRACTION_METRICS.includes(name),
    hasWindow: true,
    scope: "replicas",
    needsHistory: false,
    needsPrices: false,
    isSampled: true,
    readsRecovery: false,
    hasLevel: declared?.kind === "time-until",
    usesTally: false,
    isEstimated: false,
  };
}

export function unitOf(metric: ProgramMetric): Unit {
  return metric.kind === "time-until" ? "ms" : (metric.unit ?? "");
}

/** The gauge of waiting requests that the simulator maintains for every replica. */
export const QUEUED = "queued";

/** Returns the gauge that a run must read after every event in order to compute a metric, if any. */
export function gaugeOf(name: string): Omit<TrackedGauge, "range"> | undefined {
  if (name === "queue-length max" || name === "time-until queue-length")
    return { measure: QUEUED, isAge: false };
  const metric = programMetrics().get(name);
  if (metric?.kind !== "max" && metric?.kind !== "time-until") return undefined;
  return { measure: metric.measure, isAge: metric.kind === "max" && metric.isAge === true };
}

/** Returns the range of values that a `time-until` metric waits for, or undefined for any other metric. */
export function rangeOf({
  name,
  atLeast,
  atMost,
}: { readonly name: string } & Partial<GaugeRange>): GaugeRange | undefined {
  if (!knownMetric(name)!.hasLevel) return undefined;
  return { atLeast: atLeast ?? (atMost === undefined ? 1 : 0), atMost: atMost ?? Infinity };
}
