// Maxima and first-crossing times of gauges, such as queue lengths. They come from `GaugeTracker`, so they are exact.
import { assert, isDeepEqual, lastOf, valuesOf } from "../../base/index.ts";
import type { TrackedGauge } from "../../runtime/index.ts";
import { MIN_OVERDUE_US } from "../../metrics/index.ts";
import { TRACKED_MEASURES } from "./metric-names.ts";
import { rightCensored, sampledMetricFields, type Bounds, type Metric, type RunView } from "./metric.ts";

/** Defines a metric for the maximum of a gauge at any one node. A gauge in microseconds is reported in milliseconds. */
export function gaugeMaxMetric(name: string, unit: "" | "ms", description: string): Metric {
  const measure = TRACKED_MEASURES[name]!;
  return {
    ...sampledMetricFields(
      name,
      `${description} Data on the disk of a crashed node still counts. The value is exact, not sampled.`,
    ),
    unit,
    compute(view) {
      const max = resultOf(view, measure);
      return max !== null && unit === "ms" ? max / 1000 : max;
    },
    ...(unit === "ms" && { bounds: (value, view) => risingAgeBounds(value, view, measure) }),
  };
}

export function timeUntilMetric(level: string, description: string): Metric {
  const name = `time-until ${level}`;
  const measure = TRACKED_MEASURES[name]!;
  return {
    ...sampledMetricFields(
      name,
      `Time from the start, or from the beginning of the span, until ${description} at some node: \`${name} >= 40\`, or \`<= 5\`; ` +
        "by default, 1 or more. The value is exact. An upper limit must hold after all events of an instant, and a node that is down never meets it. None if the threshold is never reached.",
    ),
    unit: "ms",
    hasLevel: true,
    compute(view) {
      const timeUs = resultOf(view, measure) ?? Infinity;
      return timeUs === Infinity ? null : (timeUs - view.fromUs) / 1000;
    },
    ...rightCensored((view) => (resultOf(view, measure) === null ? undefined : view.untilUs - view.fromUs)),
  };
}

/**
 * Returns the maximum of a gauge (`measure`) in a view.
 *
 * - If `view.level` is set, returns instead the first time at which the gauge is in that range, in microseconds, or
 *   Infinity if it never is.
 * - Returns null if no node has the gauge, or if the run has not reached the view's time span.
 */
function resultOf(view: RunView, measure: string): number | null {
  const { cluster, fromUs, untilUs, replicas, level, part, whole = view } = view;
  if (!cluster.samples.columns.some(({ name }) => name === measure)) return null;
  const isTracked = (one: TrackedGauge): boolean => one.measure === measure && isDeepEqual(one.range, level);
  assert(
    cluster.spec.trackedGauges?.some(isTracked) === true,
    "the threshold of a metric must be requested before the run starts",
  );
  const { gauges } = cluster.samples;
  if (gauges === undefined || fromUs > untilUs) return null;
  const rows = valuesOf(gauges.intervals)
    .filter(({ endUs }) => endUs > fromUs && endUs <= untilUs)
    .map(({ results }) => results);
  const reachesEnd = (part?.toUs ?? Infinity) > whole.untilUs;
  if (reachesEnd && untilUs >= (lastOf(gauges.intervals)?.endUs ?? 0)) rows.push(gauges.openResults(untilUs));
  const combine = level === undefined ? Math.max : Math.min;
  let result: number | null = null;
  gauges.probes.forEach((probe, index) => {
    if (!isTracked(probe) || replicas?.has(probe.node.id) === false) return;
    for (const row of rows) result = combine(result ?? row[index]!, row[index]!);
  });
  return result;
}

/**
 * A message age counts as still rising if, at the end of the run, it is both near its overall maximum and well above
 * its maximum in the first half of the run.
 */
const RISING_AGE = { minOfMax: 0.9, minOfFirstHalf: 1.5 };

/**
 * Returns bounds for the maximum message age if the age is still rising when the run ends. The upper bound is then
 * infinite. A metric with an explicit end time (`to`) covers only its span, so it is exact and has no bounds.
 */
function risingAgeBounds(valueMs: number | null, view: RunView, measure: string): Bounds | undefined {
  if (valueMs === null || view.part?.toUs !== undefined) return undefined;
  const openUs = lastOf(view.cluster.samples.gauges!.intervals)?.endUs ?? 0;
  const lastUs = resultOf({ ...view, fromUs: openUs }, measure) ?? 0;
  const earlyUs = resultOf({ ...view, fromUs: 0, untilUs: view.untilUs / 2 }, measure) ?? 0;
  const minUs = Math.max(
    MIN_OVERDUE_US,
    RISING_AGE.minOfMax * valueMs * 1000,
    RISING_AGE.minOfFirstHalf * earlyUs,
  );
  if (lastUs < minUs) return undefined;
  return {
    low: valueMs,
    high: Infinity,
    reason:
      "but it is still rising at the end. Use a longer run.until, or limit the metric's time span with to=",
  };
}
