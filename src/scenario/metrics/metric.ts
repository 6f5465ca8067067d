import { formatDuration, formatTime, valueAt } from "../../base/index.ts";
import type { Cluster, NodeId, Note } from "../../runtime/index.ts";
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

/**
 * A number computed from a run. It is null if the run produces no value, for example if no leader was elected or
 * nothing was read.
 */
export interface Metric {
  readonly name: string;
  readonly unit: Unit;
  /** Whether the value cannot exceed 1. No metric is negative. */
  readonly isFraction?: true;
  /** The definition, in one or two sentences. */
  readonly description: string;
  /** Whether the metric can be restricted to a time span. */
  readonly hasWindow: boolean;
  /** Undefined if the metric always covers all nodes. */
  readonly scope?: Scope;
  compute(view: RunView): number | null;
  /**
   * Computes the metric from the counters of a run without a history. If this method is absent, such runs call
   * `compute` instead, which then must not depend on `RunView.operations`.
   */
  fromCounts?(tally: Tally, spanUs: number): number | null;
  /** Counts the requests that the metric covers. Defined only if it can exclude some. `tally` is passed for runs without a history. */
  coverage?(view: RunView, tally?: Tally): Coverage;
  /**
   * For a latency metric, returns the given quantile of the latencies of the requests that the metric covers, in
   * milliseconds. At least one of those requests must have succeeded.
   */
  quantile?(fraction: number, view: RunView, tally?: Tally): number;
  /**
   * Returns a caveat about the value, or an empty string if there is none. It is shown in the run's result and in the
   * evidence of a claim or search condition.
   */
  note?(view: RunView): string;
  /** Returns the reason why the run does not determine the metric, if any. A claim about the metric is then unknown. */
  whyUnknown?(view: RunView, tally?: Tally): string | undefined;
  /**
   * Explains a null value that is a definite result, such as an event that did not happen. Claims about such a value
   * can still be decided. Used only if `whyUnknown` gives no reason.
   */
  whyNone?(view: RunView): string | undefined;
  /**
   * Returns bounds on the true value if `value` is censored, meaning that the observation ended too early to determine
   * it. Returns undefined if `value` is exact, or if it is null and nothing is known. A comparison in a claim is
   * decided only if it has the same result for all values within the bounds.
   */
  bounds?(value: number | null, view: RunView, tally?: Tally): Bounds | undefined;
  /** Whether the metric is derived from the recovery verdict, which requires backlog samples. */
  readonly readsRecovery?: true;
  /** Whether `fromCounts` is an estimate, which differs from `compute` by at most 1/128. */
  readonly isEstimated?: boolean;
  /** Whether the metric requires a fully recorded history. */
  readonly needsHistory?: true;
  /** Whether the metric is computed from periodic `Samples`, so that its span must start and end at sample times. */
  readonly isSampled?: true;
  /** Whether the metric is the time until a gauge enters the range in `RunView.level`. */
  readonly hasLevel?: true;
}

/** Returns the common fields of a sampled metric of replicas. */
export function sampledMetricFields(name: string, description: string) {
  return { name, unit: "", description, hasWindow: true, scope: "replicas", isSampled: true } as const;
}

/** The inclusive range of a censored value, in the metric's unit. `high` may be Infinity. */
export interface Bounds {
  readonly low: number;
  readonly high: number;
  /** The reason why the value is not exact, and how to make it exact. Shown if a comparison is unknown. */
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
 * A run or part of a run, as input to metrics. It covers fromUs ≤ t < untilUs and does not depend on the trace level.
 */
export interface RunView {
  readonly cluster: Cluster;
  readonly fromUs: number;
  readonly untilUs: number;
  /** The limits for the additional simulations that confirm a verdict. Default: no limits. */
  readonly extraRuns?: ExtraRunOptions;
  /** The operation counts of a run without a history. If set, `operations` is empty. */
  readonly counted?: RunMetrics;
  /** The notes in the time span, in order. */
  readonly notes: readonly Note[];
  /** The operations that the selected clients invoked in the time span, in order. */
  readonly operations: readonly Operation[];
  /** Returns the kind of workload that issued an operation. */
  readonly kindOf?: (operation: Operation) => string | undefined;
  /** The selected replicas. Default: all. */
  readonly replicas?: ReadonlySet<NodeId>;
  /** The selected clients. Default: all. `operations` contains only their operations. */
  readonly clients?: ReadonlySet<NodeId>;
  /** The range of values that a `time-until` metric waits for. Set for a metric with `hasLevel`. */
  readonly level?: GaugeRange | undefined;
  /** The view of the whole run. Undefined if this view is the whole run. */
  readonly whole?: RunView;
  /** The selection that defines this view. Undefined for a whole run. */
  readonly part?: Part;
}

/** An inclusive range of values. */
export interface GaugeRange {
  readonly atLeast: number;
  readonly atMost: number;
}

/** A selection from a run by time span, by nodes or by operation number. */
export interface Part {
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
  readonly clients?: ReadonlySet<NodeId>;
  readonly replicas?: ReadonlySet<NodeId>;
  /** The single operation to select among the matching ones, numbered from 1. */
  readonly number?: number | undefined;
}

export function partOf(view: RunView, part: Part): RunView {
  const { fromUs = 0, toUs = Infinity, clients, replicas, number } = part;
  const isWithin = (us: number | undefined): boolean => us !== undefined && us >= fromUs && us < toUs;
  const { history } = view.cluster;
  const isCounted = ({ invokeEntry }: Operation): boolean =>
    clients === undefined || clients.has(valueAt(history, invokeEntry)!.node);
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

/** The times that a metric or claim function refers to. `toUs` is exclusive. */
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
  // An unfinished run can still have pending events at its current time.
  const isPending =
    lastUs !== undefined && (lastUs > run.untilUs || lastUs >= run.cluster.kernel.queue.earliestUs());
  return isPending || (fromUs !== undefined && fromUs >= run.untilUs)
    ? `the run only reached ${formatDuration(run.untilUs)}`
    : undefined;
}
