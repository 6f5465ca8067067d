import { groupDigits, ok, recordOf, sum, type InputError, type Result } from "../../base/index.ts";
import {
  columnsOf,
  decideWithin,
  metricsOfClaim,
  tailFraction,
  maxOfMetric,
  MAX_NORMAL_IN_FLIGHT,
  failureUnitsOf,
  fleetsOf,
  isBooleanMetric,
  isProportionalMetric,
  isFractionMetric,
  knownMetric,
  metricNameOf,
  requestCountKey,
  whyClaimDoesNotScale,
  whyMetricDoesNotScale,
  type RunScale,
  type Scenario,
  type Verdict,
} from "../../scenario/index.ts";
import { CONFIDENCE, type Experiment } from "../experiment.ts";
import { meanInterval } from "../statistics/confidence-intervals.ts";
import { createTally } from "../statistics/sample-mean.ts";
import { observedBounds, observedValue } from "../sweep/cell.ts";
import { parseCombination, type SweepJob, type SweepRow, type SweepSource } from "../sweep/sweep.ts";
import { chooseScales, sizeError, type ScalePair, type ScaleRequest } from "./scales.ts";

export interface ScaledRunPlan extends Pick<ScaledRunResult, "scales" | "omitted"> {
  /** The source to run. It has only the metrics and claims that scale. */
  readonly source: SweepSource;
  readonly title: string;
  /** The relative change in load with which the experiment tests whether the system is close to a threshold. */
  readonly loadMargin: number;
  /** See `failureUnitsOf`. */
  readonly failureUnits: number;
  /** The name of a fleet whose replicas can stall, if there is one. See `Fleet.canStall`. */
  readonly stalling?: string | undefined;
  readonly metrics: readonly {
    readonly text: string;
    readonly isProportional: boolean;
    /** The length of the time span that the metric covers, in seconds. */
    readonly spanS: number;
  }[];
  /** The claims, by the name that `SweepRow.claims` uses. */
  readonly claims: readonly (readonly [name: string, claim: Scenario["claims"][number]])[];
}

/** A metric at full size, in the metric's unit. It has either a `value` and an absolute `error`, or `whyUnknown`. */
export interface ScaledMetric {
  readonly value?: number;
  readonly error?: number;
  readonly whyUnknown?: string;
  /** The fraction of the requests that the value leaves out because they are still in flight. Set only if it is large. */
  readonly inFlight?: number;
  /** The value in the full-size run, if one was requested. Null if that run gave none. */
  readonly fullSize?: number | null;
}

export interface ScaledRunResult {
  readonly scales: ScalePair;
  /** The metrics and claims of the scenario that do not scale, each with the reason. */
  readonly omitted: Readonly<Record<string, string>>;
  readonly runs: number;
  readonly metrics: Readonly<Record<string, ScaledMetric>>;
  /** A claim is decided only if all scaled runs agree, and the errors of its metrics cannot change the verdict. */
  readonly claims: Readonly<Record<string, { readonly verdict: Verdict; readonly fullSize?: Verdict }>>;
  /** Why no result carries over to full size. Absent if they do. */
  readonly whyUnknown?: string;
  /** Whether the full-size run agrees with every known result. Absent without a finished full-size run. */
  readonly isConfirmed?: boolean;
}

/** Returns whether the full-size value lies within the error. That is true if there is no estimate. */
export function agreesWithFullSize({ value, error, fullSize }: ScaledMetric): boolean {
  return value === undefined || (typeof fullSize === "number" && Math.abs(fullSize - value) <= error!);
}

/** Always measured. `availability` also reveals a collapse. */
const STANDARD_METRICS = ["goodput", "availability", "latency p50", "latency p99"];
export const DEFAULT_SCALED_SEEDS = 5;
/** Each run at the larger scale must have this many requests beyond a percentile to measure it. */
const MIN_TAIL_REQUESTS = 3;
/** Below this availability, a small pool may have collapsed although a large one would not. */
const MIN_POOL_AVAILABILITY = 0.9;
/**
 * A busy pool can queue at both scales, and not at all at full size. Lowering the load by `loadMargin` has the same effect
 * as a larger pool: it raises the Halfin-Whitt parameter β by 1, which removes more than half of the queueing. Twice
 * the change in a metric therefore covers its value without queueing.
 */
const POOL_ERROR_FACTOR = 2;
const MIN_LOAD_MARGIN = 0.05;
const MAX_LOAD_MARGIN = 0.25;
/** The relative error of a percentile that is estimated from a histogram. See `Metric.isEstimated`. */
const HISTOGRAM_ERROR = 1 / 128;

/** Plans scaled runs. Returns errors that name each part of the scenario that does not scale. */
export function planScaledRun(
  source: SweepSource,
  request: ScaleRequest,
): Result<ScaledRunPlan, readonly InputError[]> {
  const full = parseCombination(source, []);
  if (!full.ok) return full;
  const { metrics, claims, title } = full.value;
  const omitted = recordOf(
    [
      ...metrics.map((metric) => [metric.text, whyMetricDoesNotScale(metric, full.value)] as const),
      ...claims.map((claim) => [claim.description, whyClaimDoesNotScale(claim, full.value)] as const),
    ].flatMap(([name, reason]) => (reason === undefined ? [] : [[name, reason] as const])),
  );
  const keptMetrics = metrics.filter((metric) => whyMetricDoesNotScale(metric, full.value) === undefined);
  const keptClaims = claims.filter((claim) => whyClaimDoesNotScale(claim, full.value) === undefined);
  const set = [
    ["checks", "[]"],
    [
      "metrics",
      JSON.stringify([
        ...new Set([
          ...keptMetrics.map(({ text }) => text),
          ...keptClaims.flatMap(metricsOfClaim),
          ...STANDARD_METRICS,
        ]),
      ]),
    ],
    ["claims", JSON.stringify(keptClaims.map(({ description, expect }) => ({ description, expect })))],
  ] as const;
  const measured = parseCombination(source, set);
  if (!measured.ok) return measured;
  const fleets = fleetsOf(measured.value);
  if (!fleets.ok) return fleets;
  const scales = chooseScales(fleets.value, request);
  if (!scales.ok) return scales;
  const slots = Math.min(...fleets.value.map(({ size, concurrency = Infinity }) => size * concurrency));
  // The load that a pool of servers sustains varies with its size by about one over the square root of that size.
  const loadMargin = Math.min(
    MAX_LOAD_MARGIN,
    Math.max(MIN_LOAD_MARGIN, 1 / Math.sqrt(slots * scales.value[1].size)),
  );
  return ok({
    source: { ...source, set: [...source.set, ...set] },
    title,
    scales: scales.value,
    loadMargin,
    failureUnits: failureUnitsOf(fleets.value),
    stalling: fleets.value.find(({ canStall }) => canStall)?.name,
    metrics: measured.value.metrics.map(({ name, text, fromUs = 0, toUs = full.value.untilUs }) => ({
      spanS: (toUs - fromUs) / 1e6,
      text,
      isProportional: isProportionalMetric(name),
    })),
    claims: columnsOf(measured.value)
      .filter(({ kind }) => kind === "claim")
      .map(({ name }, index) => [name, measured.value.claims[index]!]),
    omitted,
  });
}

/**
 * Estimates the metrics of a full-size run from `seeds` runs at each of two scales. The error of a metric is the sum of:
 *
 * - The 95% prediction interval for a full-size run, from the spread at the larger scale.
 * - The effect of the size (`sizeError`, and `POOL_ERROR_FACTOR` for a pooled fleet).
 * - The effect of rounding the fleet sizes, from two more runs with slightly less and slightly more load.
 *
 * Those two runs also detect a nearby threshold, where a small fleet can collapse although a large one does not.
 */
export class ScaledRun implements Experiment {
  readonly #plan: ScaledRunPlan;
  readonly #seeds: number;
  readonly #scales: readonly (RunScale | undefined)[];
  #rows: readonly SweepRow[] | undefined;

  /** @param confirms - Whether to add one full-size run. */
  constructor(plan: ScaledRunPlan, { seeds = DEFAULT_SCALED_SEEDS, confirms = false }) {
    const { scales, loadMargin } = plan;
    const { size } = scales[1];
    this.#plan = plan;
    this.#seeds = seeds;
    this.#scales = [
      ...scales.flatMap((scale) => Array.from({ length: seeds }, () => ({ size: scale.size }))),
      ...[1 - loadMargin, 1 + loadMargin].map((factor) => ({ size, load: size * factor })),
      ...(confirms ? [undefined] : []),
    ];
  }

  /** The work of the scaled runs, in full-size runs. */
  get cost(): number {
    return sum(this.#scales.map((scale) => scale?.size ?? 0));
  }

  /** Returns the share of `cost` that the scaled runs among `rows` account for. */
  shareOf(rows: readonly SweepRow[]): number {
    return sum(rows.map(({ index }) => this.#scales[index]?.size ?? 0)) / this.cost;
  }

  get progress(): Experiment["progress"] {
    return { runs: this.#rows?.length ?? 0, expected: this.#scales.length };
  }

  next(): SweepJob[] {
    if (this.#rows !== undefined) return [];
    this.#rows = [];
    return this.#scales.map((scale, index) => ({
      index,
      seed: String(index + 1),
      set: [],
      ...(scale && { scale }),
    }));
  }

  take(rows: readonly SweepRow[]): void {
    this.#rows = rows;
  }

  result(): ScaledRunResult {
    const { scales, omitted } = this.#plan;
    const all = this.#rows ?? [];
    const count = 2 * this.#seeds + 2;
    const [rows, full] = [
      all.slice(0, count),
      all[count]?.exceededLimit === undefined ? all[count] : undefined,
    ];
    const whyUnknown = rows.length < count ? "not all scaled runs finished" : this.#whyUnreliable(rows);
    const metrics = this.#plan.metrics.map((metric) => {
      const estimate: ScaledMetric = whyUnknown === undefined ? this.#estimate(metric, rows) : { whyUnknown };
      const fullSize = full && { fullSize: observedValue(full, { kind: "metric", name: metric.text }) };
      return [metric.text, { ...estimate, ...fullSize }] as const;
    });
    const boundsOf = (text: string) => {
      const { value, error = 0 } = metrics.find(([name]) => name === text)![1];
      return value === undefined
        ? undefined
        : { low: Math.max(0, value - error), high: Math.min(maxOfMetric(text), value + error) };
    };
    const claims = this.#plan.claims.map(([name, claim]) => {
      const decided = decideWithin(claim, boundsOf);
      const verdict = rows.every((row) => row.claims[name] === decided) ? decided : "unknown";
      return [name, { verdict, ...(full && { fullSize: full.claims[name] as Verdict }) }] as const;
    });
    const isConfirmed =
      metrics.every(([, metric]) => agreesWithFullSize(metric)) &&
      claims.every(([, { verdict, fullSize }]) => verdict === "unknown" || verdict === fullSize);
    return {
      scales,
      runs: all.length,
      metrics: recordOf(metrics),
      claims: recordOf(claims),
      omitted,
      ...(whyUnknown === undefined ? full && { isConfirmed } : { whyUnknown }),
    };
  }

  #whyUnreliable(rows: readonly SweepRow[]): string | undefined {
    const limit = rows.find(({ exceededLimit }) => exceededLimit !== undefined)?.exceededLimit;
    if (limit !== undefined) return `a scaled run exceeded the limit of ${limit} (run.limits)`;
    const availability = rows.flatMap(
      (row) => observedValue(row, { kind: "metric", name: "availability" }) ?? [],
    );
    // Without a collapse, the share of requests that succeed changes by at most as much as the load does.
    const isNearThreshold = Math.max(...availability) - Math.min(...availability) > 3 * this.#plan.loadMargin;
    if (isNearThreshold) return NEAR_THRESHOLD;
    return this.#plan.scales[1].hasPool === true && Math.min(...availability) < MIN_POOL_AVAILABILITY
      ? "requests fail in the scaled runs but may succeed at full size, because queues behind this load balancer can shorten as the fleet grows"
      : undefined;
  }

  #estimate(
    { text, isProportional, spanS }: ScaledRunPlan["metrics"][number],
    rows: readonly SweepRow[],
  ): ScaledMetric {
    const { scales, loadMargin } = this.#plan;
    const seeds = this.#seeds;
    const values = rows.map((row, index) => {
      const value = observedBounds(row, text) ? null : observedValue(row, { kind: "metric", name: text });
      return value === null ? Number.NaN : value / (isProportional ? this.#scales[index]!.size : 1);
    });
    const missing = values.findIndex((value) => !Number.isFinite(value));
    if (missing >= 0) {
      const reason = rows[missing]!.whyUnknown?.[text];
      return { whyUnknown: `a scaled run gave no exact value${reason === undefined ? "" : `: ${reason}`}` };
    }
    if (isBooleanMetric(text))
      return new Set(values).size === 1 ? { value: values[0]!, error: 0 } : { whyUnknown: NEAR_THRESHOLD };
    const tail = tailFraction(metricNameOf(text)) ?? Infinity;
    const covered = Math.min(
      ...rows
        .slice(seeds, 2 * seeds)
        .map((row) => row.coverage?.[text]?.covered ?? requestsIn(row, text) ?? Infinity),
    );
    if (tail * covered < MIN_TAIL_REQUESTS)
      return {
        whyUnknown: `a scaled run has only ${groupDigits(covered)} requests, too few for this percentile`,
      };
    const { stalling } = this.#plan;
    if (stalling !== undefined && tail < this.#unseenShare)
      return {
        whyUnknown: `a rare event can stall a replica of ${stalling}, and the scaled runs have too few replicas to rule that out`,
      };
    const [smaller, larger] = [0, seeds].map((from) =>
      meanInterval(createTally(values.slice(from, from + seeds)), CONFIDENCE)!,
    );
    const { value, high } = larger!;
    const { size, rounding, hasPool } = scales[1];
    const sensitivity = Math.max(...values.slice(2 * seeds).map((one) => Math.abs(one - value))) / loadMargin;
    const atLessLoad = values[2 * seeds]! / (isProportional ? 1 - loadMargin : 1);
    const poolError = hasPool ? POOL_ERROR_FACTOR * Math.abs(value - atLessLoad) : 0;
    const error =
      (high - value) * Math.sqrt(1 + seeds * size) +
      Math.max(sizeError(scales, value - smaller!.value), poolError) +
      sensitivity * rounding;
    const { inFlight = 0, requests = 0 } = rows[seeds]!.coverage?.[text] ?? {};
    return {
      value,
      ...(inFlight > MAX_NORMAL_IN_FLIGHT * requests && { inFlight: inFlight / requests }),
      error: Math.max(error, this.#resolution(text, spanS, value, rows.slice(seeds, 2 * seeds))),
    };
  }

  /** The share of the requests that rare events can affect unseen. Such events affect whole members of a fleet. */
  get #unseenShare(): number {
    return Math.min(1, 3 / (this.#seeds * this.#plan.scales[1].size * this.#plan.failureUnits));
  }

  /** Returns the smallest difference in a metric that the runs at the larger scale could detect. */
  #resolution(metric: string, spanS: number, value: number, rows: readonly SweepRow[]): number {
    const name = metricNameOf(metric);
    if (knownMetric(name)!.isEstimated) return value * HISTOGRAM_ERROR;
    // An event that no run saw may just be rare. By the rule of three, a mean of up to 3 events is plausible.
    const requests = sum(rows.map((row) => requestsIn(row, metric) ?? 0));
    const fullRuns = rows.length * this.#plan.scales[1].size;
    const share = this.#unseenShare;
    if (isFractionMetric(name)) return Math.max(share, 3 / Math.max(3, requests));
    if (!isProportionalMetric(name)) return 0;
    const count = Math.max(3, share * requests) / fullRuns;
    return knownMetric(name)!.unit === "per s" ? count / spanS : count;
  }
}

function requestsIn({ metrics }: SweepRow, metric: string): number | undefined {
  return metrics[requestCountKey(metric)] ?? undefined;
}

/** Why there is no result if some scaled runs collapse and others do not. */
export const NEAR_THRESHOLD =
  "the scaled runs differ widely, as they do close to a threshold, so they say little about a large fleet";
