/**
 * The decisions of the Kubernetes HorizontalPodAutoscaler, as measured on version 1.34. Like Kubernetes, it uses
 * floating-point arithmetic, so 50 replicas plus 10% round up to 56.
 */
import { sum } from "../../base/index.ts";
import type { Autoscale, ScalingRules } from "./options.ts";

/** The autoscaler does not scale while the ratio of the metric to its target is within this distance of 1. */
const TOLERANCE = 0.1;
/** The stabilization window of an autoscaler without `behavior`. */
const DEFAULT_WINDOW_US = 300_000_000;
/** The CPU use of a replica younger than this is ignored while the replica is unready. */
export const INITIALIZATION_PERIOD_US = 300_000_000;

/** The metric sample and status of one replica. */
export interface ReplicaReading {
  /** The metric's mean over the last interval, in the unit of the target. Undefined if there is no sample. */
  readonly value: number | undefined;
  /** Whether the replica's process has never started. */
  readonly isPending: boolean;
  /** Whether it was ready for the whole interval. */
  readonly isReady: boolean;
  readonly wasEverReady: boolean;
  /** Whether it was created less than `INITIALIZATION_PERIOD_US` ago. */
  readonly isYoung: boolean;
}

export interface Recommendation {
  readonly replicas: number;
  /** The mean over the counted replicas. */
  readonly value: number;
  readonly counted: number;
  /** The mean that is compared with the target. It includes the values assumed for the other replicas. */
  readonly corrected: number;
}

/** The earlier recommendations and changes that can still affect a decision. */
export interface AutoscalerHistory {
  recommendations: { readonly atUs: number; readonly replicas: number }[];
  /** `by` is negative if replicas were removed. */
  changes: { readonly atUs: number; readonly by: number }[];
}

/** The initial number of replicas counts as a recommendation. */
export function createHistory(replicas: number, nowUs: number): AutoscalerHistory {
  return { recommendations: [{ atUs: nowUs, replicas }], changes: [] };
}

/** Returns the number of replicas that would bring the metric to its target, or undefined without a usable sample. */
export function recommend(
  { metric = "cpu-utilization", target }: Pick<Autoscale, "metric" | "target">,
  readings: readonly ReplicaReading[],
  current: number,
): Recommendation | undefined {
  const isPercentage = metric !== "request-rate";
  const isSetAside = ({ value, isPending, isReady, wasEverReady, isYoung }: ReplicaReading): boolean =>
    isPending ||
    (value !== undefined && metric === "cpu-utilization" && (isYoung ? !isReady : !wasEverReady));
  const others = readings.filter((reading) => !isSetAside(reading));
  const values = others.flatMap(({ value }) => value ?? []);
  if (values.length === 0) return undefined;
  const meanOf = (total: number, count: number): number =>
    isPercentage ? Math.floor(Math.round(10 * total) / (10 * count)) : total / count;
  const value = meanOf(sum(values), values.length);
  const ratio = value / target;
  // To dampen the change, a replica without a sample counts as idle in a scale-up, and as fully used in a scale-down.
  const missing = ratio === 1 ? 0 : others.length - values.length;
  const added = missing + (ratio > 1 ? readings.length - others.length : 0);
  const assumed = ratio > 1 ? 0 : isPercentage ? Math.max(100, target) : target;
  const count = values.length + added;
  const corrected = meanOf(sum(values) + missing * assumed, count);
  const adjusted = corrected / target;
  const replicas = Math.ceil(adjusted * count);
  const isReversed =
    added > 0 && (ratio > 1 !== adjusted > 1 || (adjusted > 1 ? replicas < current : replicas > current));
  return {
    replicas: isTolerated(adjusted) || isReversed ? current : replicas,
    value,
    counted: values.length,
    corrected,
  };
}

/**
 * Returns the number of replicas for an external metric with an `AverageValue` target. The metric's total is shared
 * among all existing replicas, whether they are ready or not.
 */
export function recommendForTotal(total: number, target: number, existing: number): number {
  return isTolerated(total / (target * existing)) ? existing : Math.ceil(total / target);
}

function isTolerated(ratio: number): boolean {
  return ratio >= 1 - TOLERANCE && ratio <= 1 + TOLERANCE;
}

export interface Decision {
  readonly replicas: number;
  /** The setting that kept the decision from following the recommendation, if any. */
  readonly limitedBy: "stabilization window" | "scaling policy" | "minReplicas" | "maxReplicas" | undefined;
}

/** Applies the stabilization windows, the rate limits and the bounds to a recommendation, and updates the history. */
export function decide(
  { behavior, minReplicas }: Pick<Autoscale, "behavior" | "minReplicas">,
  maxReplicas: number,
  history: AutoscalerHistory,
  recommended: number,
  current: number,
  nowUs: number,
): Decision {
  const upUs = behavior?.scaleUp.stabilizationWindow ?? 0;
  const downUs = behavior?.scaleDown.stabilizationWindow ?? DEFAULT_WINDOW_US;
  const within = (windowUs: number) => history.recommendations.filter(({ atUs }) => atUs > nowUs - windowUs);
  const lowest = within(upUs).reduce((min, { replicas }) => Math.min(min, replicas), recommended);
  const highest = within(downUs).reduce((max, { replicas }) => Math.max(max, replicas), recommended);
  history.recommendations = [...within(Math.max(upUs, downUs)), { atUs: nowUs, replicas: recommended }];
  const stable = behavior === undefined ? highest : Math.min(Math.max(current, lowest), highest);
  const limited =
    behavior === undefined
      ? Math.min(stable, Math.max(2 * current, 4))
      : stable > current
        ? Math.min(stable, furthestStep(behavior.scaleUp, 1, history, current, nowUs))
        : Math.max(stable, furthestStep(behavior.scaleDown, -1, history, current, nowUs));
  const replicas = Math.min(maxReplicas, Math.max(minReplicas, limited));
  if (behavior !== undefined && replicas !== current) {
    const periodsUs = [...behavior.scaleUp.policies, ...behavior.scaleDown.policies].map(
      ({ period }) => period,
    );
    const recent = history.changes.filter(({ atUs }) => atUs > nowUs - Math.max(...periodsUs));
    history.changes = [...recent, { atUs: nowUs, by: replicas - current }];
  }
  if (replicas !== limited)
    return { replicas, limitedBy: replicas < limited ? "maxReplicas" : "minReplicas" };
  if (limited !== stable) return { replicas, limitedBy: "scaling policy" };
  return { replicas, limitedBy: stable === recommended ? undefined : "stabilization window" };
}

/** Returns the replica limit that the policies set in one direction. A percentage rounds toward the larger change. */
function furthestStep(
  { policies, selectPolicy }: ScalingRules,
  direction: 1 | -1,
  { changes }: AutoscalerHistory,
  current: number,
  nowUs: number,
): number {
  if (selectPolicy === "disabled") return current;
  const steps = policies.map(({ type, value, period }) => {
    const start = current - sum(changes.filter(({ atUs }) => atUs > nowUs - period).map(({ by }) => by));
    const round = direction > 0 ? Math.ceil : Math.floor;
    const limit =
      type === "replicas" ? start + direction * value : round(start * (1 + (direction * value) / 100));
    return direction * (limit - current);
  });
  return current + direction * Math.max(0, selectPolicy === "max" ? Math.max(...steps) : Math.min(...steps));
}
