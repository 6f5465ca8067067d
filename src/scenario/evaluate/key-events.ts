import { valuesOf } from "../../base/index.ts";
import { toOperations, type Operation } from "../../history/index.ts";
import { RunMetrics } from "../../metrics/index.ts";
import { computeMetric } from "../metrics/compute-metric.ts";
import { discardedWritesMetric } from "../metrics/stores/discarded-writes.ts";
import { electionMetrics } from "../metrics/stores/election-metrics.ts";
import { partOf, type RunView } from "../metrics/metric.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import { staleReads } from "../metrics/stores/staleness-metrics.ts";
import { plannedFaults } from "../compile/plan.ts";
import { createRun, type Run } from "../run/run.ts";
import type { Scenario } from "../scenario.ts";

/** A position in a run. */
export interface RunPosition {
  readonly atUs: number;
  /** The event number, which distinguishes events at the same time. */
  readonly event?: number;
}

/**
 * Returns the position in a run to inspect first. This is the first violation, if there is one. Otherwise it depends on
 * `metric`:
 *
 * - For a latency metric, the completion of the slowest operation.
 * - For a metric in `EVENT_DRIVEN_METRICS`, the last change of its value.
 * - For any other metric, the first fault, or time 0 if there is none.
 */
export function findKeyEvent(scenario: Scenario, seed: string, metric: string): RunPosition {
  const run = runUntil(scenario, seed, Infinity);
  const violations = run.result().checks.filter(({ verdict }) => verdict === "invalid");
  const event = Math.min(...violations.map((check) => check.event ?? Infinity));
  if (event < Infinity) return { atUs: runUntil(scenario, seed, event + 1).cluster.nowUs, event };
  const request = scenario.metrics.find(({ text }) => text === metric);
  const atUs = request === undefined ? undefined : keyEventTimeUs(request, viewOf(run));
  return { atUs: atUs ?? firstFaultUs(scenario, seed) };
}

function runUntil(scenario: Scenario, seed: string, maxEvents: number): Run {
  const run = createRun(scenario, { seed, trace: "off" });
  run.advance({ maxEvents });
  return run;
}

function viewOf({ cluster }: Run): RunView {
  const isCounted = cluster.observer instanceof RunMetrics;
  return {
    cluster,
    fromUs: 0,
    untilUs: cluster.spec.untilUs,
    notes: valuesOf(cluster.notes),
    operations: isCounted ? [] : toOperations(valuesOf(cluster.history)),
  };
}

function keyEventTimeUs(request: MetricRequest, view: RunView): number | undefined {
  const latency = /^(?:(read|write|cas)-)?latency (?:mean|sd|max|p[\d.]+)$/.exec(request.name);
  if (latency !== null) return slowestUs(request, view, latency[1]);
  return EVENT_DRIVEN_METRICS.has(request.name) ? lastChangeUs(request, view) : undefined;
}

function slowestUs(request: MetricRequest, view: RunView, kind: string | undefined): number | undefined {
  const { fromUs, toUs, endpoint } = request;
  const latencyUs = ({ completeUs = 0, invokeUs = completeUs }: Operation): number => completeUs - invokeUs;
  const counted = partOf(view, { fromUs, toUs, endpoint }).operations.filter(
    ({ type, f }) => type === "ok" && (kind === undefined || f === kind),
  );
  return counted.toSorted((a, b) => latencyUs(b) - latencyUs(a))[0]?.completeUs;
}

/**
 * Metrics whose value changes only at specific events, such as elections or stale reads. After the last such event, the
 * value stays the same until the end of the run.
 */
const EVENT_DRIVEN_METRICS = new Set(
  [...electionMetrics, staleReads, discardedWritesMetric].map(({ name }) => name),
);

/** Finds by bisection the time at which a metric reached its final value. */
function lastChangeUs(request: MetricRequest, view: RunView): number | undefined {
  const endUs = Math.min(view.untilUs, request.toUs ?? Infinity);
  const valueAt = (toUs: number): number | null => computeMetric({ ...request, toUs }, view);
  const value = valueAt(endUs);
  if (value === null || value === 0) return undefined;
  let [before, after] = [request.fromUs ?? 0, endUs];
  while (after - before > 1) {
    const middle = Math.floor((before + after) / 2);
    if (valueAt(middle) === value) after = middle;
    else before = middle;
  }
  return before;
}

function firstFaultUs(scenario: Scenario, seed: string): number {
  const times = plannedFaults(scenario, seed).flatMap(({ atUs, disabled }) => (disabled ? [] : [atUs]));
  return times.length === 0 ? 0 : Math.min(...times);
}
