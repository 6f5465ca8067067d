import { formatTime, valueAt } from "../../base/index.ts";
import type { Cluster, NodeId, Note } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import type { Coverage, RunMetrics, Tally } from "../../metrics/index.ts";
import type { ExtraRunOptions } from "./recovery/extra-run.ts";

/**
 * The unit of a metric's number: milliseconds, operations (or whatever is named) per second, a plain count or share, or 1 for yes
 * and 0 for no. In claims the first two are written with a unit, `50ms` and `20/s`.
 */
export type Unit = "ms" | "per s" | "" | "1 or 0";

/** Nodes that a metric can be limited to: the clients whose operations it counts, or the replicas whose roles it counts. */
export type Scope = "clients" | "replicas";

/** A number that a run is reduced to; null where the run gives none (no leader was elected, nothing was read). */
export interface Metric {
  readonly name: string;
  readonly unit: Unit;
  /** True if it cannot exceed 1. No metric is negative. */
  readonly isFraction?: true;
  /** Its definition, in a sentence or two. */
  readonly says: string;
  /** True when it can be taken over a part of the run. */
  readonly hasWindow: boolean;
  /** Undefined for a metric of all nodes together. */
  readonly scope?: Scope;
  compute(view: RunView): number | null;
  /**
   * The same number of a run that keeps no history, from its counted operations. Without it, `compute` is asked at every
   * level of recording: it looks at notes and counters only.
   */
  fromCounts?(tally: Tally, spanUs: number): number | null;
  /** Counts the requests that the metric covers. Defined only if it can exclude some. `tally` is passed for runs without a history. */
  coverage?(view: RunView, tally?: Tally): Coverage;
  /** Given for a latency: any quantile of the same requests, in ms. At least one of them must have succeeded. */
  quantile?(fraction: number, view: RunView, tally?: Tally): number;
  /** Qualifies the value in the result of a run and in the evidence of a claim or a search condition; empty if there is nothing to add. */
  note?(view: RunView): string;
  /** Why the run does not decide a metric, if it does not. A claim about the metric is then unknown. */
  whyUnknown?(view: RunView, tally?: Tally): string | undefined;
  /** Explains a missing value that is a result, so that claims can still be decided. It applies if there is no `whyUnknown`. */
  whyNone?(view: RunView): string | undefined;
  /**
   * Bounds the true value if the end of the observation censors it; undefined if `value` is exact, or null with nothing known.
   * A comparison in a claim is unknown unless it has the same result for all values within the bounds.
   */
  bounds?(value: number | null, view: RunView, tally?: Tally): Bounds | undefined;
  /** True for a metric of the recovery verdict, which needs samples of the backlogs. */
  readonly readsRecovery?: true;
  /** True when `fromCounts` may differ: from `compute` by 1/128 at most. */
  readonly isEstimated?: boolean;
  /** True for what only a history can tell: a run must be recorded in full. */
  readonly needsHistory?: true;
  /** True for what is counted at regular times (`Samples`): its span begins and ends at such a time. */
  readonly isSampled?: true;
  /** True for a time until a level is reached, which `RunView.level` names. */
  readonly hasLevel?: true;
}

/** Returns the common fields of a metric of replicas whose span begins and ends at a sample. */
export function sampled(name: string, says: string) {
  return { name, unit: "", says, hasWindow: true, scope: "replicas", isSampled: true } as const;
}

/** The range of a censored value, both ends included, in the metric's unit. `high` may be Infinity. */
export interface Bounds {
  readonly low: number;
  readonly high: number;
  /** Why the value is not exact, and what would make it so. Shown if a comparison is unknown. */
  readonly reason?: string | undefined;
}

/**
 * Returns the fields of a time until an event. If the event did not happen, the time is right-censored: at least the observed time.
 *
 * @param observedUs - Returns how long the event was awaited, µs; undefined if the metric does not apply to the run.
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

/** A run, or a part of it, as metrics see it. It does not depend on the trace level. Times are fromUs ≤ t < untilUs. */
export interface RunView {
  readonly cluster: Cluster;
  readonly fromUs: number;
  readonly untilUs: number;
  /** The limits of the additional runs that check a verdict; none by default. */
  readonly extraRuns?: ExtraRunOptions;
  /** The counted operations of a run that keeps no history; `operations` is empty then. */
  readonly counted?: RunMetrics;
  /** Notes of that time, in order. */
  readonly notes: readonly Note[];
  /** Operations that were invoked in that time, by the clients that count, in order. */
  readonly operations: readonly Operation[];
  /** Returns the kind of workload that issued an operation. */
  readonly kindOf?: (operation: Operation) => string | undefined;
  /** The replicas that count; all unless given. */
  readonly replicas?: ReadonlySet<NodeId>;
  /** The same of clients; `operations` are theirs only. */
  readonly clients?: ReadonlySet<NodeId>;
  /** The level that a time is counted to; given for a metric with `hasLevel`. */
  readonly level?: Level | undefined;
  /** The run that this is a part of; undefined for a whole run. */
  readonly whole?: RunView;
  /** The part that this is; undefined for a whole run. */
  readonly part?: Part;
}

/** A span of numbers, both ends included. */
export interface Level {
  readonly atLeast: number;
  readonly atMost: number;
}

/** A part of a run: a span of time, some of its nodes, one of their operations. */
export interface Part {
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
  readonly clients?: ReadonlySet<NodeId>;
  readonly replicas?: ReadonlySet<NodeId>;
  /** Of these operations only this one, from 1. */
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
