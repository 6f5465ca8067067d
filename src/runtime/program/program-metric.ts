import type { Node } from "../node/node.ts";

/**
 * A named metric that a program adds to scenarios, such as `hit-ratio`. It is computed from the counters and gauges in
 * `Program.metrics.measures`, and has no value in a run whose nodes lack them.
 */
export type ProgramMetric = MetricBase & (CounterMetric | MaxMetric | TimeUntilMetric | DerivedMetric);

interface MetricBase {
  /** Must be unique. Programs that share a metric list the same object. */
  readonly name: string;
  /** The definition, for the reference and for editors. */
  readonly description: string;
  /** Whether the metric is a number of unfinished items, which grows without bound under overload. */
  readonly isBacklog?: true;
  /** Default: the metric does not scale. */
  readonly scaling?: MetricScaling | undefined;
}

/**
 * How the value of a metric in a scaled run carries over to full size:
 *
 * - `proportional`: it is a total or a rate over all requests, so it is multiplied.
 * - `independent`: it is a fraction, or describes a typical request, so it stays the same.
 */
export type MetricScaling = "proportional" | "independent";

/** The increase of a counter, summed over the nodes. */
interface CounterMetric {
  readonly kind: "counter";
  readonly measure: string;
  /** Set if clients have an unrelated counter with the same name. */
  readonly excludesClients?: true;
  /** Set if the measure is in microseconds. The metric is then in milliseconds. */
  readonly unit?: "ms" | undefined;
}

/** The exact maximum of a gauge at any one node. */
interface MaxMetric {
  readonly kind: "max";
  readonly measure: string;
  /** Set if the measure is in microseconds. The metric is then in milliseconds. */
  readonly unit?: "ms" | undefined;
  /** The counter of the events that the gauge measures. Without any, the metric has no value. */
  readonly events?: string;
  /** Whether the gauge is the age of the oldest unfinished message, which also rises between events. */
  readonly isAge?: true;
  /** Whether the gauge accumulates over a run, as a counter does. */
  readonly isCumulative?: true;
  /**
   * Whether the gauge is one node's view of other nodes. It is out of date while that node is down or paused, so the
   * maximum is then only a lower bound.
   */
  readonly isObserved?: true;
}

/** The time until a gauge reaches a threshold. The description completes the phrase "Time until …". */
interface TimeUntilMetric {
  readonly kind: "time-until";
  readonly measure: string;
}

/** A function of several counters. */
interface DerivedMetric {
  readonly kind: "derived";
  /** The unit of the result of `compute`. Default: none. */
  readonly unit?: "ms" | undefined;
  readonly isFraction?: true;
  compute(span: MeasuredSpan): number | null;
  /** Returns a caveat about the value, or an empty string. */
  note?(span: MeasuredSpan): string;
  /** Returns the reason why the metric does not apply or cannot be determined, if any. */
  whyUnknown?(span: MeasuredSpan): string | undefined;
}

/** The replicas and the time span that a scenario selects for a metric. */
export interface MeasuredSpan {
  readonly nodes: readonly Node[];
  readonly durationUs: number;
  /** Returns the increase of a counter, summed over `nodes` (default: all selected), or null if none of them has it. */
  increase(measure: string, nodes?: readonly Node[]): number | null;
  /** Returns the value of a gauge at the end of the span, summed over the nodes, or null if none of them has it. */
  atEnd(measure: string): number | null;
  /** Like `increase`, but omits the time in which the shard of a node was not in use. */
  increaseInUse(measure: string, nodes?: readonly Node[]): number | null;
}
