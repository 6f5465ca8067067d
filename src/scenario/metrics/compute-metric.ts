import { assert } from "../../base/index.ts";
import type { Coverage, Tally } from "../../metrics/index.ts";
import { partOf, type Bounds, type RunView } from "./metric.ts";
import { knownMetric, rangeOf } from "./metric-names.ts";
import { idsOf, partOfRequest, type MetricRequest } from "./metric-request.ts";
import { findMetric } from "./registry.ts";

/** Computes a metric in its own unit. Returns null if the run produces no value. */
export function computeMetric(request: MetricRequest, run: RunView): number | null {
  const metric = findMetric(request.name)!;
  const tally = metric.fromCounts && tallyOf(request, run);
  if (tally === undefined) return metric.compute(viewOf(request, run));
  const spanUs = Math.min(run.untilUs, tally.scope.toUs) - Math.max(run.fromUs, tally.scope.fromUs);
  return metric.fromCounts!(tally, spanUs, () => viewOf(request, run));
}

/**
 * Returns counts of the requests that a metric includes and excludes. For example, a latency metric excludes requests
 * that are still in flight. Returns undefined for a metric that cannot exclude requests.
 */
export function computeCoverage(request: MetricRequest, run: RunView): Coverage | undefined {
  return findMetric(request.name)!.coverage?.(viewOf(request, run), tallyOf(request, run));
}

/** Returns the caveat about a metric's value (see `Metric.note`), or undefined if the metric does not define one. */
export function computeNote(request: MetricRequest, run: RunView): string | undefined {
  return findMetric(request.name)!.note?.(viewOf(request, run));
}

/** Returns a quantile of the latencies that a latency metric covers, in milliseconds. */
export function computeQuantile(request: MetricRequest, fraction: number, run: RunView): number {
  return findMetric(request.name)!.quantile!(fraction, viewOf(request, run), tallyOf(request, run));
}

/** Returns the reason why the run does not determine a metric, or undefined if it does. */
export function whyUnknown(request: MetricRequest, run: RunView): string | undefined {
  return findMetric(request.name)!.whyUnknown?.(viewOf(request, run), tallyOf(request, run));
}

/** Returns the range of a metric whose computed `value` is censored (see `Metric.bounds`). */
export function computeBounds(
  request: MetricRequest,
  value: number | null,
  run: RunView,
): Bounds | undefined {
  return findMetric(request.name)!.bounds?.(value, viewOf(request, run), tallyOf(request, run));
}

/**
 * Returns the tally (the aggregated counters) for the metric's clients and time span. A run keeps tallies only if it
 * records no history, as a substitute for the individual operations. Returns undefined if the run has a history or the
 * metric uses no tally.
 */
function tallyOf(request: MetricRequest, { counted, cluster }: RunView): Tally | undefined {
  if (counted === undefined || !knownMetric(request.name)!.usesTally) return undefined;
  const tally = counted.tallyOf(partOfRequest(request, cluster.nodes));
  assert(tally !== undefined, "the scope of a metric must be requested before the run starts");
  return tally;
}

export function viewOf(request: MetricRequest, run: RunView): RunView {
  const { name, of, fromUs, toUs, number, endpoint, edge, resource } = request;
  const level = rangeOf(request);
  const view = level === undefined ? run : { ...run, level };
  if ([of, fromUs, toUs, number, endpoint, edge, resource].every((limit) => limit === undefined)) return view;
  const limit = of === undefined ? {} : { [findMetric(name)!.scope!]: idsOf(of, run.cluster.nodes) };
  return partOf(view, { fromUs, toUs, number, endpoint, edge, resource, ...limit });
}

/**
 * Returns the reason why a metric has no value. This covers both an unknown value and a definite `none`, such as when
 * no leader was elected. Returns undefined if the metric gives no reason.
 */
export function whyMissing(request: MetricRequest, run: RunView): string | undefined {
  return whyUnknown(request, run) ?? findMetric(request.name)!.whyNone?.(viewOf(request, run));
}
