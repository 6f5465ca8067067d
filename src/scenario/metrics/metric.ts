import { formatDuration, formatTime, valueAt } from "../../base/index.ts";
import type { Cluster, MetricScaling, NodeId, Note } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import type { Coverage, RunMetrics, Tally } from "../../metrics/index.ts";
import type { ExtraRunOptions } from "./recovery/extra-run.ts";

/**
 * The unit of a metric: milliseconds, a rate per second, a unitless count or fraction, or a boolean (1 or 0). In
 * claims, the first two are written with a unit, as in `50ms` and `20/s`.
 */
export type Unit = "ms" | "per s" | "" | "1 or 0";

/**
 * The kind of node that a metric can be restricted to: clients for metrics about operations, or replicas for metrics
 * about, for example, leader roles.
 */
export type Scope = "clients" | "replicas";

/** Where requests are counted: by the server for each endpoint, by the caller for each edge, or at a pool or lock. */
export type CallSide = "server" | "caller" | "resource";

/**
 * A number computed from a run. It is null if the run produces no value, for example if no leader was elected or
 * nothing was read.
 */
export interface Metric {
  readonly name: string;
  readonly unit: Unit;
  /** Whether the value cannot exceed 1. No metric is negative. */
  readonly isFraction?: true;
  /** Default: the metric does not scale. `scale/metric-scaling.ts` is generated from this. */
  readonly scaling?: MetricScaling | undefined;
  /** The definition, in one or two sentences. */
  readonly description: string;
  /** Whether the metric can be restricted to a time span. */
  readonly hasWindow: boolean;
  /** The kind of node that the metric can be restricted to. Undefined if the metric always covers all nodes. */
  readonly scope?: Scope;
  compute(view: RunView): number | null;
  /**
   * Computes the metric from the counters of a run without a history. If this method is absent, such runs call
   * `compute` instead, which then must not depend on `RunView.operations`.
   */
  fromCounts?(tally: Tally, spanUs: number, view: () => RunView): number | null;
  /**
   * Counts the requests that the metric's value is computed from. Only metrics that can leave requests out define this
   * method. For example, a latency leaves out failed requests.
   *
   * @param tally - The operation counters of a run that records no history. Undefined for other runs.
   */
  coverage?(view: RunView, tally?: Tally): Coverage;
  /**
   * For a latency metric, returns the given quantile of the latencies of the requests that the metric covers, in
   * milliseconds. At least one of those requests must have succeeded.
   */
  quantile?(fraction: number, view: RunView, tally?: Tally): number;
  /**
   * Returns a caveat about the value, or an empty string if there is none. The caveat is shown in the run's result, and
   * in the explanation of why a condition on the metric holds or fails.
   */
  note?(view: RunView): string;
  /** Returns the reason why the run does not determine the metric, if any. A claim about the metric is then unknown. */
  whyUnknown?(view: RunView, tally?: Tally): string | undefined;
  /**
   * For a metric that measures the time until an event, explains a null value that means "the event never occurred", as
   * in "did not happen within 10s". Used only if `whyUnknown` gives no reason.
   *
   * This differs from an unknown value. If no leader was elected within 10s, a claim that the election takes less than
   * 5s is definitely false.
   */
  whyNone?(view: RunView): string | undefined;
  /**
   * Returns the range that contains the true value if the run ended too early to determine that value. For example, if
   * no leader was elected in 10s, the election time is between 10s and Infinity. A comparison in a claim is decided
   * only if it has the same result for the whole range.
   *
   * Returns undefined if `value` is exact, or if the run provides neither a value nor any bound.
   */
  bounds?(value: number | null, view: RunView, tally?: Tally): Bounds | undefined;
  /**
   * Whether the metric comes from the analysis of whether the system recovered from its faults. That analysis requires
   * the run to sample its queue lengths periodically.
   */
  readonly readsRecovery?: true;
  /**
   * Whether the metric becomes approximate when it is computed from counters (`fromCounts`) instead of a history. The
   * relative error is at most 1/128.
   */
  readonly isEstimated?: boolean;
  /** Whether the metric is an amount of money, which requires `prices`. */
  readonly needsPrices?: true;
  /** Whether the metric requires a fully recorded history. */
  readonly needsHistory?: true;
  /**
   * Whether the metric is computed from periodic `Samples`. If so, the `from` and `to` times of a request for this
   * metric must be sample times.
   */
  readonly isSampled?: true;
  /** Whether the metric is the time until a gauge, such as a queue length, reaches a threshold, such as `>= 40`. */
  readonly hasLevel?: true;
  /** Set if the metric requires the run to count requests by endpoint and edge. */
  readonly side?: CallSide;
}

/**
 * Returns the `Metric` fields that are the same for all metrics computed from periodic samples of the replicas' gauges
 * and counters.
 */
export function sampledMetricFields(name: string, description: string) {
  return { name, unit: "", description, hasWindow: true, scope: "replicas", isSampled: true } as const;
}

/** The inclusive range of a censored value, in the metric's unit. `high` may be Infinity. */
export interface Bounds {
  readonly low: number;
  readonly high: number;
  /**
   * The reason why the value is not exact, and how to make it exact. Shown if the range is too wide to decide a
   * comparison such as `< 50ms`.
   */
  readonly reason?: string | undefined;
}

/**
 * Returns the fields of a time-to-event metric. If the event did not occur, the time is right-censored: it is at least
 * the observed time.
 *
 * @param observedUs - Returns the length of the observation in microseconds, or undefined if the metric does not apply
 *   to the run.
 */
export function rightCensored(
  observedUs: (view: RunView) => number | undefined,
): Required<Pick<Metric, "bounds" | "whyNone">> {
  return {
    bounds(value, view) {
      const us = value === null ? observedUs(view) : undefined;
      if (us === undefined || us < 0) return undefined;
      return { low: us / 1000, high: Infinity, reason: "so a longer observation is needed" };
    },
    whyNone(view) {
      const us = observedUs(view);
      return us === undefined || us < 0 ? undefined : `did not happen within ${formatTime(us)}`;
    },
  };
}

/**
 * A run or part of a run, as input to metrics. It covers fromUs ≤ t < untilUs. Its contents are the same regardless of
 * how much event tracing the run has enabled.
 */
export interface RunView {
  readonly cluster: Cluster;
  readonly fromUs: number;
  readonly untilUs: number;
  /** The limits for the additional simulations that confirm a verdict. Default: no limits. */
  readonly extraRuns?: ExtraRunOptions;
  /** The operation counts of a run without a history. If set, `operations` is empty. */
  readonly counted?: RunMetrics;
  /**
   * The annotations, such as role changes, commits and faults, that the run recorded from `fromUs` to `untilUs`, in
   * order.
   */
  readonly notes: readonly Note[];
  /** The operations that the selected clients invoked in the time span, in order. */
  readonly operations: readonly Operation[];
  /** Returns the kind of workload that issued an operation. */
  readonly kindOf?: (operation: Operation) => string | undefined;
  /** The selected replicas. Default: all. */
  readonly replicas?: ReadonlySet<NodeId>;
  /** The selected clients. Default: all. `operations` contains only their operations. */
  readonly clients?: ReadonlySet<NodeId>;
  /**
   * The range that a gauge must enter in a `time-until` metric, such as a queue length of at least 40. Set only for
   * those metrics.
   */
  readonly level?: GaugeRange | undefined;
  /**
   * If this object covers only part of a run, the unfiltered `RunView` that it was derived from. Otherwise undefined.
   */
  readonly whole?: RunView;
  /**
   * The filter, such as a time span or a set of nodes, that selected this part of the run. Undefined for a whole run.
   */
  readonly part?: Part;
}

/** An inclusive range of values. */
export interface GaugeRange {
  readonly atLeast: number;
  readonly atMost: number;
}

/** A filter that restricts a metric to part of a run: a time span, nodes, an endpoint, an edge or one operation. */
export interface Part {
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
  readonly clients?: ReadonlySet<NodeId>;
  readonly replicas?: ReadonlySet<NodeId>;
  readonly endpoint?: string | undefined;
  /** A caller and a callee, as in `shop->stock`. */
  readonly edge?: string | undefined;
  /** The name of a pool or lock. */
  readonly resource?: string | undefined;
  /** The single operation to select among the matching ones, numbered from 1. */
  readonly number?: number | undefined;
}

export function partOf(view: RunView, part: Part): RunView {
  const { fromUs = 0, toUs = Infinity, clients, replicas, endpoint, number } = part;
  const isWithin = (us: number | undefined): boolean => us !== undefined && us >= fromUs && us < toUs;
  const { history } = view.cluster;
  const isCounted = ({ invokeEntry }: Operation): boolean =>
    (clients === undefined || clients.has(valueAt(history, invokeEntry)!.node)) &&
    (endpoint === undefined || endpoint === valueAt(history, invokeEntry)!.endpoint);
  const operations = view.operations.filter(
    (operation) => isWithin(operation.invokeUs) && isCounted(operation),
  );
  return {
    ...view,
    whole: view.whole ?? view,
    part,
    fromUs: Math.max(view.fromUs, fromUs),
    untilUs: Math.min(view.untilUs, toUs),
    notes: view.notes.filter((note) => isWithin(note.timeUs)),
    operations: number === undefined ? operations : operations.slice(number - 1, number),
    ...(replicas === undefined ? {} : { replicas }),
    ...(clients === undefined ? {} : { clients }),
  };
}

/**
 * The times that a query about a run refers to: an instant, as in `leader(at=3s)`, or a span, as in
 * `availability from 2s to 6s`. `toUs` is exclusive.
 */
interface NamedTimes {
  readonly atUs?: number | undefined;
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
}

/**
 * Returns a reason if any of the named times has not been simulated, because the run ended early or is still in progress.
 * A span without `toUs` ends where the run does, so only its start must have been reached.
 */
export function whyUnreached({ atUs, fromUs, toUs }: NamedTimes, run: RunView): string | undefined {
  const lastUs = toUs === undefined ? atUs : toUs - 1;
  // Check whether the run has processed every event up to and including `lastUs`. Comparing with the run's current time
  // is not enough, because an unfinished run can stop between two events with the same time. The event queue reveals
  // that case.
  const isPending =
    lastUs !== undefined && (lastUs > run.untilUs || lastUs >= run.cluster.kernel.queue.earliestUs());
  return isPending || (fromUs !== undefined && fromUs >= run.untilUs)
    ? `the run only reached ${formatDuration(run.untilUs)}`
    : undefined;
}
