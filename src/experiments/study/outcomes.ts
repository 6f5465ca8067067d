/** The statistics of one criterion: its value for a design, whether that meets the limit, and how two designs differ. */
import { createMoments, formatTime, groupDigits, mean, sum } from "../../base/index.ts";
import { isCostMetric, metricNameOf } from "../../scenario/index.ts";
import { minSampleSize, proportionInterval } from "../statistics/confidence-intervals.ts";
import {
  clampInterval,
  createTally,
  differenceInterval,
  sampleMean,
  type SampleMean,
} from "../statistics/sample-mean.ts";
import { differenceOf } from "../sweep/cell-sweep.ts";
import { tooFewFor, type TooFew } from "../sweep/cell.ts";
import { LONG_RUN_FACTOR, type SweepSet } from "../sweep/sweep.ts";
import { describeWeakTest } from "./checks.ts";
import { isAverage, isBinary, limitsAverage, magnitudeOf, maxOf, type Criterion } from "./criteria.ts";
import type { Observation, StudyRun } from "./jobs.ts";

/** `borderline` means that the mean of the runs is within the noise of the limit. */
export type RequirementStatus = "met" | "missed" | "borderline" | "unknown";

/** The result of one criterion for one design. */
export interface Outcome {
  /** One for each seed, in order. */
  readonly observations: readonly Observation[];
  /** The mean over the runs. It is Infinity if any value is. Undefined if a run has neither a value nor a bound. */
  readonly estimate?: SampleMean | undefined;
  /** Whether `estimate` is only a lower bound, because some runs ended before they had a value. */
  readonly isLowerBound: boolean;
  /** The means of the lowest and the highest values that the runs allow, if they are finite and clearly apart. */
  readonly range?: readonly [low: number, high: number] | undefined;
  /** Set if the runs have too few requests for a percentile, whose estimate is then too low. */
  readonly tooFew?: TooFew | undefined;
  /** The index of the run with the worst result. */
  readonly worst: number;
  /** Set for a requirement. */
  readonly status?: RequirementStatus | undefined;
  /** Why the status is unknown, or why the estimate is missing, infinite or only a bound. */
  readonly reason?: string | undefined;
  /** Whether a requirement is met, but a run is beyond its limit or close to it. */
  readonly isClose: boolean;
  /** Why even the longest runs do not show the long-term value, if none of them does. */
  readonly transient?: string | undefined;
  /** Set if the criterion was measured again in longer runs. */
  readonly long?: LongOutcome | undefined;
}

export interface LongOutcome {
  readonly untilUs: number;
  /** The settings that extend a run. */
  readonly set: SweepSet;
  /** The mean over the long runs, or of its lower bounds. Undefined if a run has no value. */
  readonly value: number | undefined;
  /** The mean over the normal runs with the same seeds. */
  readonly early: number;
  /** Whether a count of 0 becomes positive, or an average changes by more than noise or a diluted incident explains. */
  readonly differs: boolean;
  /** Whether the runs have a fault or a change in traffic, whose effect on an average a long run dilutes. */
  readonly hasIncident: boolean;
  /** The index of the long run that leaves the status unknown, if one does. */
  readonly contradicting?: number | undefined;
}

/** The runs of one configuration. */
interface Runs {
  readonly runs: readonly StudyRun[];
  readonly longRuns: readonly StudyRun[];
}

/** The fraction of a limit within which a requirement counts as nearly missed. */
const CLOSE_MARGIN = 0.1;
/** Fewer runs agree too often by chance. */
export const MIN_COMPARED_SEEDS = 3;
/** The minimum number of requests for a mean, or for a limit of 0 or 100%. Smaller samples underestimate skew. */
const MIN_AVERAGED = 100;
/** A limit on a maximum needs as many requests as one on this quantile. */
const MAX_AS_QUANTILE = 0.99;
/** A difference within the noise counts as none only if it is less than this fraction of the value. */
const EQUIVALENCE_MARGIN = 0.05;

/**
 * An average has settled if its change in the second half of a long run is at most this fraction of its change since a
 * normal run. A linear trend gives 4/9.
 */
const MAX_LATE_CHANGE = 0.2;
/** A lead in a count is temporary if a long run keeps less than this fraction of it. */
const MIN_KEPT_LEAD = 0.75;
/** The same fraction for an average. It is lower, because the long runs draw new noise. */
const MIN_KEPT_AVERAGE_LEAD = 1 / 3;

/** A smaller relative change is not reported as an effect, even if it is significant. */
export const MIN_EFFECT = 0.01;

/** @param index - The index of the criterion in each run's observations. */
export function outcomeOf(criterion: Criterion, all: Runs, index: number, confidence: number): Outcome {
  const outcome = measureOutcome(criterion, all, index, confidence);
  return criterion.isLongTerm === true && all.longRuns.length > 0
    ? withLongRuns(criterion, outcome, all.longRuns, index)
    : { ...outcome, transient: transientOf(outcome.observations) };
}

/** Adds the result of long runs to an outcome. If they contradict its status, the status becomes unknown. */
function withLongRuns(
  criterion: Criterion,
  outcome: Outcome,
  longRuns: readonly StudyRun[],
  index: number,
): Outcome {
  const { estimate, status } = outcome;
  const { untilUs, set = [], hasIncident } = longRuns[0]!;
  const observations = longRuns.map((run) => run.observations[index]!);
  const values = observations.map(lowValueOf);
  const value = values.every((one) => one !== undefined) ? mean(values) : undefined;
  const change = value === undefined || estimate === undefined ? 0 : value - estimate.value;
  const isBetter = change > 0 === criterion.isHigherBetter;
  const differs = isAverage(criterion)
    ? !(isBetter && hasIncident === true) &&
      isBeyondNoise(change, estimate, magnitudeOf(criterion, estimate?.value ?? 0))
    : estimate?.value === 0 && change > 0;
  const early = mean(outcome.observations.slice(0, longRuns.length).map((one) => lowValueOf(one) ?? 0));
  const unfinished = longRuns.find(({ isUnfinished }) => isUnfinished)?.observations[index]!.note;
  // Whatever its cause, a trend that lasts through the long runs can go on after them.
  const lateChange = mean(observations.map(({ later, last }) => (last ?? NaN) - (later!.value ?? NaN)));
  const drift =
    differs && !isBetter && hasIncident !== true && lateChange / change > MAX_LATE_CHANGE
      ? "the value is still getting worse at the end"
      : undefined;
  const transient = unfinished ?? transientOf(observations.map(({ later }) => later!)) ?? drift;
  const run = `a run of ${formatTime(untilUs)}`;
  const long = { untilUs, set, value, early, differs, hasIncident: hasIncident === true };
  const extended = {
    ...outcome,
    long,
    transient: transient && (transientOf(outcome.observations) ?? `in ${run}, ${transient}`),
  };
  const undecided = (reason: string, contradicting = 0): Outcome => ({
    ...extended,
    status: "unknown",
    isClose: false,
    reason,
    long: { ...long, contradicting },
  });
  const advice =
    criterion.metric === undefined && criterion.parts === undefined
      ? "Increase run.until"
      : "To test only a part of the run, give the metric a time span with `from` and `to`";
  if (unfinished !== undefined)
    return status === "met" ? undecided(`${run} could not confirm it: ${unfinished}. ${advice}`) : extended;
  const later = observations.map((one) => one.later!);
  if (status === "met" || (status === "borderline" && differs && !isBetter)) {
    // A metric can cover clients that have stopped by then.
    const failed = later.findIndex(
      (one) => one.verdict === "invalid" && (one.value ?? one.bounds) !== undefined,
    );
    if (failed >= 0)
      return undecided(
        `it ${status === "met" ? "holds" : "is borderline"} at first, but fails from ${formatTime(later[failed]!.fromUs)} on in ${run}, where ${later[failed]!.evidence!}. ${advice}`,
        failed,
      );
    // An event can be attributed to an early request, although it occurs later.
    const isCountOfIncident = hasIncident === true && !isAverage(criterion) && !criterion.isHigherBetter;
    const delayed = observations.findIndex(
      ({ verdict, value: total }, at) =>
        verdict === "invalid" &&
        (criterion.limit === 0 ||
          // The steady count, with a margin for its noise, does not explain the total.
          (isCountOfIncident && total! - 2 * LONG_RUN_FACTOR * later[at]!.value! > criterion.limit!)),
    );
    if (delayed >= 0)
      return undecided(
        `it holds at first, but not in ${run}, where ${observations[delayed]!.evidence!}`,
        delayed,
      );
    const open = later.findIndex(({ isUnconfirmed }) => isUnconfirmed);
    const why = later[open]?.evidence?.replace(/^metric\(.*?\) is unknown: /, "") ?? drift;
    return why === undefined ? extended : undecided(`${run} does not confirm it: ${why}`, Math.max(0, open));
  }
  // A miss stands if an incident caused it, or if the requirement is not a limit on an average.
  if (status !== "missed" || hasIncident === true || !(criterion.parts ?? [criterion]).every(limitsAverage))
    return extended;
  if (
    later.every(({ verdict, isUnconfirmed }) => verdict === "valid" || (isUnconfirmed && differs && isBetter))
  )
    return undecided(
      `it is missed at first, but not from ${formatTime(later[0]!.fromUs)} on in ${run}. The cause can be noise or a warm-up. To exclude a warm-up, give the metric a \`from\`. To measure only the warm-up, give the metric a \`to\``,
    );
  // A large cache fills too slowly for the improvement to exceed the noise.
  const isImproving = (differs && isBetter) || longRuns.every(({ isWarming }) => isWarming);
  return isImproving && transient !== undefined
    ? undecided(`it is missed, but is still improving in ${run}: ${transient}`)
    : extended;
}

function transientOf(observations: readonly Observation[]): string | undefined {
  return observations.every(({ transient }) => transient !== undefined)
    ? observations[0]!.transient
    : undefined;
}

/** Returns whether a difference exceeds the width of an interval by a margin that matters in practice. */
function isBeyondNoise(difference: number, noise: SampleMean | undefined, magnitude: number): boolean {
  return (
    Math.abs(difference) > (noise?.high ?? 0) - (noise?.low ?? 0) + EQUIVALENCE_MARGIN * magnitude + 1e-9
  );
}

function measureOutcome(criterion: Criterion, all: Runs, index: number, confidence: number): Outcome {
  const { runs } = all;
  const { metric, isHigherBetter, limit } = criterion;
  const observations = runs.map((run) => run.observations[index]!);
  const values = observations.map(lowValueOf);
  const rankOf = (at: number): readonly number[] => [
    ["valid", "unknown", "invalid"].indexOf(observations[at]!.verdict ?? "valid"),
    values[at] === undefined ? Infinity : isHigherBetter ? -values[at] : values[at],
  ];
  const worst = values.reduce<number>((known, _, at) => {
    const [one, other] = [rankOf(at), rankOf(known)];
    return (one[0] === other[0] ? one[1]! > other[1]! : one[0]! > other[0]!) ? at : known;
  }, 0);
  const requests = sum(observations.map((one) => one.requests ?? 0));
  const estimate = values.every((value) => value !== undefined)
    ? meanOf(criterion, values, confidence)
    : undefined;
  const [low, high] = [0, 1].map((end) =>
    mean(observations.map(({ bounds }, at) => bounds?.[end] ?? values[at] ?? 0)),
  ) as [number, number];
  const isWide =
    estimate !== undefined &&
    high < Infinity &&
    high - low >
      Math.max(
        EQUIVALENCE_MARGIN * magnitudeOf(criterion, estimate.value),
        (estimate.high ?? 0) - (estimate.low ?? 0),
      );
  const measured = {
    observations,
    estimate,
    range: isWide ? ([low, high] as const) : undefined,
    isLowerBound: observations.some((one) => lowValueOf(one) !== Infinity && one.bounds?.[1] === Infinity),
    tooFew:
      metric === undefined || !Number.isFinite(estimate?.value)
        ? undefined
        : tooFewFor(metric, confidence, Math.round(requests / runs.length)),
    worst,
    reason: observations.find(
      ({ value, bounds, note }) => (bounds !== undefined || !Number.isFinite(value)) && note !== undefined,
    )?.note,
    isClose: false,
  };
  if (!criterion.isRequired) return measured;
  const status = statusOf(criterion, measured);
  if (status === "unknown")
    return {
      ...measured,
      status,
      reason: observations.find(({ verdict }) => verdict === "unknown")?.evidence,
    };
  if (status !== "met") return { ...measured, status };
  const untested = runs.every(({ skippedFault }) => skippedFault !== undefined)
    ? runs[0]!.skippedFault
    : describeSmallSample(criterion, all, index, confidence);
  if (untested !== undefined) return { ...measured, status: "unknown", reason: untested };
  const isNearLimit =
    limit !== undefined && Math.abs(values[worst]! - limit) < CLOSE_MARGIN * magnitudeOf(criterion, limit);
  return { ...measured, status, isClose: isNearLimit || observations[worst]!.verdict !== "valid" };
}

/** Describes why all runs together are too small a sample to confirm a requirement about requests. */
function describeSmallSample(
  criterion: Criterion,
  { runs, longRuns }: Runs,
  index: number,
  confidence: number,
): string | undefined {
  // A long run starts as the normal run with the same seed does.
  const all = criterion.isLongTerm === true ? [...longRuns, ...runs.slice(longRuns.length)] : runs;
  const weak = criterion.needsCloseReads && describeWeakTest(all);
  if (weak !== undefined) return weak;
  return (criterion.parts ?? [criterion]).flatMap((part, at) => {
    const { metric = "", limit = 0 } = part;
    const counts = all.flatMap(
      ({ observations }) => observations[index]!.partRequests?.[at] ?? observations[index]!.requests ?? [],
    );
    if (counts.length === 0) return [];
    if (sum(counts) === 0) return `no run has a request that ${metric === "" ? "it" : metric} applies to`;
    const required =
      maxOf(part) === 1 && limit > 0 && limit < 1
        ? minSampleSize(Math.max(limit, 1 - limit), confidence)
        : metricNameOf(metric).endsWith(" max")
          ? minSampleSize(MAX_AS_QUANTILE, confidence)
          : (tooFewFor(metric, confidence, 0)?.required ?? (isAverage(part) ? MIN_AVERAGED : 1));
    if (sum(counts) < required)
      return `all runs together have ${sum(counts)} requests, and this requirement needs ${required}`;
    // An outage that random failures cause affects all requests until a repair, so these are not independent.
    const { repairUs = 0 } = runs[0]!;
    const totalUs = sum(all.map(({ untilUs }) => untilUs));
    return criterion.isLongTerm === true && totalUs < required * repairUs
      ? `all runs together last ${formatTime(totalUs)}, which is too short to rule out rare outages from random failures. This requirement needs ${groupDigits(required)} times the \`mttr\`, or ${formatTime(required * repairUs)}`
      : [];
  })[0];
}

/** Returns a run's value if it is finite, and otherwise its lower bound if it has one. */
function lowValueOf({ value, bounds }: Observation): number | undefined {
  return Number.isFinite(value) ? value! : (bounds?.[0] ?? value ?? undefined);
}

function meanOf(criterion: Criterion, values: readonly number[], confidence: number): SampleMean | undefined {
  if (values.includes(Infinity)) return { value: Infinity };
  if (isBinary(criterion))
    return proportionInterval(values.filter(Boolean).length, values.length, confidence);
  return clampInterval(sampleMean(createTally(values), confidence), 0, maxOf(criterion));
}

function statusOf(
  criterion: Criterion,
  { observations, estimate, range, isLowerBound, tooFew }: Outcome,
): RequirementStatus {
  const [passed, failed] = ["valid", "invalid"].map(
    (verdict) => observations.filter((one) => one.verdict === verdict).length,
  ) as [number, number];
  const { limit = 0, isHigherBetter } = criterion;
  const { low, high } = estimate ?? {};
  // A few runs can all fall on one side of the limit by chance.
  const isWithinNoise = limitsAverage(criterion) && !isLowerBound && low! < limit && limit < high!;
  if (passed === observations.length) return isWithinNoise ? "borderline" : "met";
  if (failed === 0) return "unknown";
  if (!limitsAverage(criterion)) return "missed";
  if (failed === observations.length) return isWithinNoise ? "borderline" : "missed";
  if (range !== undefined && range[0] <= limit && limit <= range[1] && passed + failed < observations.length)
    return "unknown";
  if (isHigherBetter ? (high ?? Infinity) < limit && !isLowerBound : (low ?? 0) > limit) return "missed";
  // A percentile is infinite if slightly too many requests fail, so that one such run says little about the others.
  if (estimate?.value === Infinity && (passed === 0 || !/ p[\d.]+\b/.test(criterion.metric!)))
    return "missed";
  if (passed + failed < observations.length) return "unknown";
  const isWithin = isHigherBetter
    ? (low ?? 0) > limit
    : (high ?? Infinity) < limit && !isLowerBound && !tooFew;
  return isWithin ? "met" : "borderline";
}

/** How a design compares with a reference on one criterion. */
export interface Comparison {
  /** `same` means equal in every run, and `noise` that the confidence interval of the difference contains 0. */
  readonly order: "better" | "worse" | "same" | "noise" | "unknown";
  /** The design's mean minus the reference's, if both are finite. */
  readonly difference?: SampleMean | undefined;
  /** Set if the order is unknown because it differs in longer runs. */
  readonly isContradicted?: true;
}

/** Compares two designs. The order is unknown if their long runs contradict it. */
export function compareOutcomes(
  criterion: Criterion,
  reference: Outcome,
  other: Outcome,
  confidence: number,
): Comparison {
  if (criterion.isBand === true) {
    const orders = { "met met": "same", "missed met": "better", "met missed": "worse" } as const;
    return { order: orders[`${reference.status} ${other.status}` as keyof typeof orders] ?? "unknown" };
  }
  const comparison = compareBySeed(criterion, reference, other, confidence);
  const { order, difference } = comparison;
  if (order === "unknown") return comparison;
  const isOrdered = order === "better" || order === "worse";
  const [leader, follower] = order === "better" ? [other, reference] : [reference, other];
  // A design that looks better can lose its lead after even the long runs.
  const isUnsettled = ({ long, transient }: Outcome): boolean =>
    long !== undefined && (transient ?? long.contradicting) !== undefined;
  // A cost is extrapolated to a month, so both must be settled.
  const isOpen = isCostMetric(criterion.metric ?? "")
    ? isUnsettled(leader) || isUnsettled(follower)
    : isUnsettled(leader) && (!isUnsettled(follower) || leader.transient !== follower.transient);
  if (isOrdered && isOpen) return { order: "unknown" };
  const [ahead, behind] = [leader.long, follower.long];
  if (ahead?.value === undefined || behind?.value === undefined) return comparison;
  const leadOf = (a: number, b: number): number => (a === b ? 0 : criterion.isHigherBetter ? a - b : b - a);
  const lead = leadOf(ahead.value, behind.value);
  // A count is scaled to the duration of the normal runs.
  const scale = isAverage(criterion) ? 1 : LONG_RUN_FACTOR;
  const magnitude = magnitudeOf(criterion, Math.min(ahead.value, behind.value)) / scale;
  // A long run starts as the normal run with the same seed does. It dilutes an incident in an average, but not in a total.
  const early = leadOf(ahead.early, behind.early);
  // Without an incident, a lead in an average that shrinks comes from the ends of a run, such as work still in flight.
  const hasFaded = isAverage(criterion)
    ? !ahead.hasIncident &&
      !behind.hasIncident &&
      lead < MIN_KEPT_AVERAGE_LEAD * Math.abs(difference?.value ?? 0)
    : early > 0 && early < Infinity && lead < MIN_KEPT_LEAD * early;
  const isContradicted = isOrdered
    ? hasFaded || -lead / scale > MIN_EFFECT * magnitude
    : isBeyondNoise(lead / scale, difference, magnitude);
  return isContradicted ? { order: "unknown", isContradicted } : comparison;
}

/** Compares two designs seed by seed (common random numbers; Law, Simulation Modeling and Analysis, §11.2). */
function compareBySeed(
  criterion: Criterion,
  reference: Outcome,
  other: Outcome,
  confidence: number,
): Comparison {
  const sides = [reference, other];
  if (other.observations.length < MIN_COMPARED_SEEDS || sides.some(({ tooFew }) => tooFew))
    return { order: "unknown" };
  const pairs = other.observations.map((one, at) => [reference.observations[at]!, one] as const);
  const orderOf = ({ value, low = value, high = value }: SampleMean): Comparison["order"] => {
    if (low === 0 && high === 0) return "same";
    if (low <= 0 && high >= 0) return "noise";
    return low > 0 === criterion.isHigherBetter ? "better" : "worse";
  };
  if (sides.every(({ estimate, isLowerBound }) => Number.isFinite(estimate?.value) && !isLowerBound)) {
    const valueOf = (one: Observation) => ({ value: lowValueOf(one)!, bounds: one.bounds });
    // Outcomes that differ in every run are significant, although an exact interval for so few runs contains 0.
    const difference = isBinary(criterion)
      ? differenceInterval(
          pairs.map(([a, b]) => [a.value!, b.value!]),
          confidence,
        )!
      : (differenceOf(
          criterion.metric!,
          pairs.map(([a, b]) => [valueOf(a), valueOf(b)]),
          confidence,
        ) as SampleMean);
    // Likewise, a design that is perfect in every run, such as one that loses no data, differs from one that never is.
    const ideal = criterion.isHigherBetter ? maxOf(criterion) : 0;
    const isIdeal = ({ value, bounds }: Observation): boolean =>
      (bounds ?? [value]).every((end) => end === ideal);
    const isShort = ({ value, bounds }: Observation): boolean =>
      (bounds ?? [value]).every((end) => end !== ideal);
    if (pairs.every(([a, b]) => isIdeal(a) && isShort(b))) return { order: "worse", difference };
    if (pairs.every(([a, b]) => isShort(a) && isIdeal(b))) return { order: "better", difference };
    // A large difference can vanish within the range of a value that the runs do not determine.
    const { value, low = value, high = value } = difference;
    const magnitude = magnitudeOf(criterion, reference.estimate!.value);
    const isOpen =
      sides.some(({ range }) => range !== undefined) &&
      Math.max(low, -high) <= MIN_EFFECT * magnitude &&
      Math.abs(value) > EQUIVALENCE_MARGIN * magnitude;
    return isOpen ? { order: "unknown" } : { order: orderOf(difference), difference };
  }
  // Without finite means, only the sign of each difference is known, if that.
  const rangeOf = ({ value, bounds }: Observation) =>
    bounds ?? (value === null ? [0, Infinity] : [value, value]);
  const signs = pairs.map((pair) => {
    const [a, b] = pair.map(rangeOf) as [readonly [number, number], readonly [number, number]];
    return Number(b[0] > a[1]) - Number(b[1] < a[0]);
  });
  const sign = sampleMean(createTally(signs), confidence)!;
  const order = orderOf(sign);
  if (order === "same")
    return { order: pairs.flat().every((one) => rangeOf(one)[0] === Infinity) ? order : "unknown" };
  const [before, after] = sides.map(
    ({ observations }) => observations.filter((one) => rangeOf(one)[1] === Infinity).length,
  );
  const [leader, follower] = order === "better" ? [other, reference] : [reference, other];
  // A mean that has no upper bound can exceed any finite one, although most of its runs are lower.
  if (!criterion.isHigherBetter && leader.isLowerBound && follower.estimate?.value !== Infinity)
    return { order: "unknown" };
  return { order: order === "noise" || sign.value * (after! - before!) < 0 ? "unknown" : order };
}

/** Returns whether the runs show that a design is at least as good as a reference, or practically so. */
export function isNoWorse(
  criterion: Criterion,
  reference: Outcome,
  other: Outcome,
  confidence: number,
): boolean {
  if (reference.status === "met" && other.status !== "met") return false;
  const { order, difference } = compareOutcomes(criterion, reference, other, confidence);
  if (order !== "noise") return order === "better" || order === "same";
  const loss = criterion.isHigherBetter ? -difference!.value : difference!.value;
  return loss <= EQUIVALENCE_MARGIN * magnitudeOf(criterion, reference.estimate!.value);
}

/**
 * Returns the arc elasticity of a metric: its relative change, divided by that of a setting. Both changes are relative
 * to the midpoint (Allen 1934). The interval is that of a ratio estimator. Returns undefined unless all values are finite.
 */
export function elasticityOf(
  low: Outcome,
  high: Outcome,
  relativeStep: number,
  confidence: number,
): SampleMean | undefined {
  if (![low, high].every(({ estimate, isLowerBound }) => Number.isFinite(estimate?.value) && !isLowerBound))
    return undefined;
  const pairs = low.observations.map(
    (one, at) => [lowValueOf(one)!, lowValueOf(high.observations[at]!)!] as const,
  );
  const middle = createMoments(pairs.flat()).mean;
  const ratio = (high.estimate!.value - low.estimate!.value) / middle;
  const values = pairs.map(([a, b]) => (ratio + (b - a - (ratio * (a + b)) / 2) / middle) / relativeStep);
  return middle === 0 ? undefined : sampleMean(createTally(values), confidence);
}

/** Returns the confidence at which each of `count` comparisons must hold for all to hold at `confidence` (Bonferroni). */
export function perComparison(confidence: number, count: number): number {
  return 1 - (1 - confidence) / Math.max(1, count);
}
