import { ln } from "../../base/index.ts";
import type { Experiment } from "../experiment.ts";
import { addRequests, type RequestCounts } from "../failed-requests.ts";
import { LongRunCheck, widenScope, type LongRunResult, type Scope } from "../long-runs.ts";
import type { SweepJob, SweepRow } from "../sweep/sweep.ts";
import type { ThresholdPlan } from "./threshold-plan.ts";
import { isSatisfied } from "./condition.ts";
import {
  locateThreshold,
  toDecreasing,
  reconcile,
  toleranceAt,
  type ThresholdEstimate,
} from "./locate-threshold.ts";
import { rangeValue, roundStep } from "./range.ts";
import { addTrial, findReversal, pool, type Reversal, type Trials } from "./trials.ts";
import { safeProbability, SafeValueSearch, type SafeValue } from "./safe-value.ts";

/** Matches the advice in a recovery verdict for a system that is unhealthy even without the fault. */
const BASELINE_ADVICE =
  /\. (Remove [^.]* to get a healthy baseline|If that is normal behavior.*?remove its cause)/;

export interface ThresholdResult extends Scope {
  /**
   * The outcome of the search, in terms of the user's condition (such as a latency limit) and the varied parameter.
   *
   * - `found`: the condition holds on one side of the estimated threshold, which is in the `point` field.
   * - `everywhere`: it holds with at least the requested probability over the parameter's whole range.
   * - `nowhere`: it holds with less than that probability over the whole range.
   * - `not-monotone`: there is more than one threshold.
   * - `undecided`: too few runs could tell whether the condition held.
   */
  readonly kind: "found" | "everywhere" | "nowhere" | "not-monotone" | "undecided";
  /** Whether the condition holds below the threshold (`up-to`) or above it (`from`). */
  readonly holds: "up-to" | "from";
  readonly confidence: number;
  /**
   * A recommended value for the varied parameter, on the side of the threshold where the condition holds. Additional
   * runs confirmed that it holds there with high probability.
   */
  readonly safe?: SafeValue;
  /** The numbers of completed and failed requests, summed over the runs at the recommended parameter value (`safe`). */
  readonly requestsAtSafe?: RequestCounts;
  /**
   * Why no parameter value is recommended (`safe` is absent), although the condition holds in part of the range:
   *
   * - `unreliable`: the condition failed too often at every value that was tested.
   * - `too-few-runs`: the run limit was reached before a value could be confirmed.
   */
  readonly noSafeValue?: "unreliable" | "too-few-runs";
  /**
   * The estimated threshold: the parameter value at which the user's condition (`--condition`) holds in about the
   * requested fraction of runs (`--probability`, by default half).
   */
  readonly point?: number;
  /**
   * The confidence interval of the threshold. An end is absent if it may lie outside the searched range of parameter
   * values.
   */
  readonly low?: number;
  readonly high?: number;
  /**
   * What the threshold's confidence interval assumes about how the pass rate depends on the varied parameter:
   *
   * - `falling`: only that it is monotonic. The name also covers a rising pass rate, which is inverted for the
   *   analysis.
   * - `logistic`: also that it follows a logistic curve near the threshold.
   */
  readonly assumes?: "falling" | "logistic";
  readonly precision: number;
  readonly isPrecise: boolean;
  readonly reversal?: Reversal;
  /** All tried values, in ascending order. */
  readonly trials: readonly Trials[];
  readonly runs: number;
  /**
   * Number of runs that could not tell whether the user's condition held. The threshold's confidence interval is wide
   * enough to be valid whether these runs would have passed or failed.
   */
  readonly undecided: number;
  /**
   * Explains why a run could not tell whether the user's condition held. If there are several such runs, it describes
   * the latest.
   */
  readonly undecidedReason?: string;
  /**
   * Number of runs that were repeated with a longer duration, because they ended before the system had recovered or
   * settled.
   */
  readonly extended: number;
  /**
   * The parameter values (`at`) at which the condition held in runs of the scenario's duration but failed in much
   * longer runs, or the reverse. The longer runs are not included in the pass counts in `trials`.
   */
  readonly contradictions: readonly (LongRunResult & { readonly at: number })[];
  /**
   * Why a parameter value could not be verified with runs much longer than the scenario's duration. For example, the
   * run exceeded a limit, or the clients stopped sending before its end.
   */
  readonly longRunsSkipped?: string;
  /**
   * Set if a run met the user's condition even though a backlog, such as a queue, kept growing. Holds that run's
   * parameter value (`at`) and a description of the backlog. If there were several such runs, the latest is reported.
   */
  readonly growingBacklog?: { readonly at: number; readonly description: string };
}

/** One finished run. `didHold` is undefined if it was inconclusive. */
interface Outcome {
  readonly at: number;
  readonly didHold: boolean | undefined;
}

interface Probe {
  readonly at: number;
  readonly check: LongRunCheck;
}

/**
 * Number of evenly spaced parameter values that the search tries first, across the parameter's whole range. `SCAN_RUNS`
 * is the number of runs at each.
 */
const SCAN_VALUES = 9;
const SCAN_RUNS = 4;
/**
 * Number of additional runs at each parameter value where the initial scan found the pass rate going against the
 * overall trend. These runs show whether that was noise or the pass rate really reverses direction.
 */
const RESCAN_RUNS = 12;
/**
 * The pass rate should move in only one direction as the parameter increases. If it appears to turn around, with a
 * likelihood ratio statistic above this value, the parameter values involved get additional runs.
 */
const SUSPECTED_REVERSAL_STATISTIC = 5;
/**
 * Batch sizes for narrowing down the threshold:
 *
 * - `WIDE_RUNS`: the size while the confidence interval is still wide (over four times its target width).
 * - `NARROW_RUNS`: the minimum size after that.
 * - `BATCH_GROWTH`: later batches grow to this fraction of all runs so far, such as 30 after 300 runs.
 */
const WIDE_RUNS = 8;
const NARROW_RUNS = 16;
const BATCH_GROWTH = 0.1;
/**
 * The minimum distance between the estimated threshold and the parameter values to try next, as a multiple of the
 * fitted logistic curve's `width`. Closer values would reveal little about the curve's slope. Used only when the pass
 * rate fits a logistic curve.
 */
const MIN_OFFSET_WIDTHS = 0.5;
/**
 * Divided by the allowed failure rate, this gives the number of runs to reserve for finding a parameter value at which
 * nearly all runs pass. For example, 15 / 5% = 300 runs, which is enough to test about three candidate values.
 */
const SAFE_RESERVE = 15;
/**
 * The total number of runs to make at a parameter value that failed unexpectedly. For example, if the search finds a
 * load of 100 safe but a run failed at 50, it collects this many runs at 50.
 */
const RECHECK_RUNS = 32;
/**
 * A parameter value is retested with much longer runs only if its result at the normal duration is clear: at least this
 * fraction of the runs passed, or at least this fraction failed. A different result in the longer runs is then rarely
 * due to chance.
 */
const CLEAR_MAJORITY = 0.75;

/**
 * Searches for the threshold: the parameter value at which a condition holds with a given probability. It has four
 * stages:
 *
 * 1. Scan the whole range.
 * 2. Narrow the threshold's confidence interval by trying pairs of values, one on each side of the estimate. Runs are
 *    most informative near the ends of the interval. Both values get the same number of runs, because dropping one as
 *    soon as its result looks clear would make the interval less reliable.
 * 3. Find a safe value, one at which nearly all runs pass (see `SafeValueSearch`). Then recheck any failures on its far
 *    side, such as a failure at a load of 50 when 100 is safe.
 * 4. Check the safe value and both sides of the threshold with much longer runs.
 *
 * Each run has its own seed, so the runs are independent, and the next values depend only on the results.
 */
export class ThresholdSearch implements Experiment {
  readonly #plan: ThresholdPlan;
  readonly #trials = new Map<number, Trials>();
  readonly #requests = new Map<number, RequestCounts>();
  #batch: readonly number[] = [];
  #runs = 0;
  #undecided = 0;
  /** Whether most runs of the last batch could not tell if the condition held, so that more runs would not help. */
  #isStuck = false;
  /**
   * Whether extra runs have been requested to check for a second threshold. That happens if, in the initial scan, the
   * pass rate appears to both fall and rise as the parameter increases.
   */
  #hasRescanned = false;
  #hasSampledAroundUndecided = false;
  /** The current estimate of the threshold, with its confidence interval. */
  #estimate: ThresholdEstimate | undefined;
  /**
   * The search for a parameter value to recommend, at which nearly all runs pass. It starts once the threshold is
   * located, and `#estimate` no longer changes after that.
   */
  #safe: SafeValueSearch | undefined;
  #undecidedReason: string | undefined;
  #longRunsSkipped: string | undefined;
  #growingBacklog: ThresholdResult["growingBacklog"];
  #extended = 0;
  #scope: Scope = {};
  /**
   * The parameter value that the current batch is verifying with extra-long runs, and the progress of that
   * verification. Undefined if the batch has runs of normal duration.
   */
  #probe: Probe | undefined;
  /**
   * The final checks, which rerun a parameter value on each side of the threshold for much longer than the scenario's
   * duration. Undefined until all other runs are done.
   */
  #probes: readonly Probe[] | undefined;
  readonly #contradictions: ThresholdResult["contradictions"][number][] = [];

  constructor(plan: ThresholdPlan) {
    this.#plan = plan;
  }

  get progress(): Experiment["progress"] {
    return { runs: this.#runs, expected: this.#expected() };
  }

  /** See `ThresholdEstimate.width`. Undefined before the first runs. */
  get width(): number | undefined {
    return this.#estimate?.width;
  }

  next(): SweepJob[] {
    const { parameter, range, maxRuns } = this.#plan;
    const values = this.#probes === undefined ? this.#nextValues() : [];
    const probe = values.length === 0 ? this.#nextProbe() : undefined;
    this.#probe = probe;
    this.#batch = (probe ? repeatValue(probe.at, probe.check.nextBatchSize) : values).slice(
      0,
      maxRuns - this.#runs,
    );
    return this.#batch.map((value, index) => ({
      index,
      seed: String(this.#runs + index + 1),
      set: [[parameter, rangeValue(range, value)]],
      isSearch: true,
      ...(probe && { isLong: true }),
    }));
  }

  take(rows: readonly SweepRow[]): void {
    this.#runs += rows.length;
    if (this.#probe !== undefined) return this.#takeLongRuns(this.#probe, rows);
    const undecidedBefore = this.#undecided;
    for (const [index, row] of rows.entries()) {
      this.#scope = widenScope(this.#scope, row);
      const at = this.#batch[index]!;
      const didHold = isSatisfied(this.#plan.condition, row);
      if (didHold === undefined) {
        this.#undecided++;
        this.#undecidedReason =
          row.evidence && `at ${this.#plan.parameter} = ${rangeValue(this.#plan.range, at)}, ${row.evidence}`;
      }
      if (row.growingBacklog !== undefined) this.#growingBacklog = { at, description: row.growingBacklog };
      if (row.extendedTo !== undefined) this.#extended++;
      this.#requests.set(at, addRequests(this.#requests.get(at), row));
      record(this.#trials, { at, didHold });
    }
    if (this.#safe === undefined) {
      this.#isStuck = (this.#undecided - undecidedBefore) * 2 > rows.length;
      this.#estimate = this.#locate(this.#sorted());
    } else if (this.#safe.remainingRuns > 0) {
      this.#safe.take(
        rows.filter((row) => isSatisfied(this.#plan.condition, row) === true).length,
        rows.length,
      );
    }
  }

  /**
   * Returns the current result.
   *
   * @param pending - The runs that have already finished in the current, incomplete batch. They are included in the
   *   returned result but are not stored.
   */
  result(pending: readonly Outcome[] = []): ThresholdResult {
    const { confidence, precision } = this.#plan;
    const trials = this.#sorted(this.#probe === undefined ? pending : []);
    const located = this.#safe === undefined ? this.#locate(trials) : this.#estimate;
    const estimate = located && reconcile(located, trials, this.#plan);
    // If any run passed, remove the advice to fix the scenario from `undecidedReason`. A run gives that advice when the
    // system is unhealthy even without the fault. But a passing run shows that the scenario is fine and that only some
    // parameter values cause the problem.
    const undecidedReason = trials.some(({ passed }) => passed > 0)
      ? this.#undecidedReason?.replace(BASELINE_ADVICE, "")
      : this.#undecidedReason;
    const common = {
      holds: estimate?.isFalling === false ? "from" : "up-to",
      confidence,
      precision,
      runs: this.#runs + pending.length,
      undecided: trials.reduce((sum, { undecided }) => sum + undecided, 0),
      ...(undecidedReason === undefined ? {} : { undecidedReason }),
      extended: this.#extended,
      ...(this.#growingBacklog === undefined ? {} : { growingBacklog: this.#growingBacklog }),
      ...(this.#longRunsSkipped === undefined ? {} : { longRunsSkipped: this.#longRunsSkipped }),
      ...this.#scope,
      contradictions: this.#contradictions.toSorted((one, other) => one.at - other.at),
      trials,
    } as const;
    if (estimate === undefined) return { kind: "undecided", ...common, isPrecise: false };
    const reversal = this.#reversal(estimate, trials);
    if (reversal !== undefined)
      return { kind: "not-monotone", ...common, isPrecise: false, reversal: asMeasured(reversal, trials) };
    const kind = this.#kindOf(estimate);
    const safe = this.#hasSafeSide(estimate) ? this.#safeResult() : {};
    if (kind !== "found") return { kind, ...common, ...safe, isPrecise: kind !== "undecided" };
    const { low, high, point, assumes, isPrecise } = estimate;
    const ends = { ...(low === undefined ? {} : { low }), ...(high === undefined ? {} : { high }) };
    return { kind, ...common, ...safe, point, ...ends, assumes, isPrecise };
  }

  #takeLongRuns({ at, check }: Probe, rows: readonly SweepRow[]): void {
    for (const row of rows) check.take(row);
    this.#longRunsSkipped ??= check.skipReason;
    const { result } = check;
    if (result?.contradiction === undefined) return;
    this.#contradictions.push({ at, ...result });
    if (check === this.#safe?.longRuns) this.#safe.reject();
  }

  /**
   * Returns the next parameter value to verify with runs much longer than the scenario's duration, or undefined if none
   * is left. The recommended (safe) value comes first, then a value on each side of the threshold.
   */
  #nextProbe(): Probe | undefined {
    const estimate = this.#plan.isMedianOnly ? undefined : this.#estimate;
    // Skip the extra-long runs if the condition is a boolean metric, such as `recovered`. Extra-long runs are for
    // conditions such as `metric(latency p99) < 50`, whose verdict can depend on how long the metric is measured.
    if (this.#plan.condition.kind === "metric" || estimate === undefined) return undefined;
    if (this.#reversal(estimate) !== undefined) return undefined;
    const check = this.#safe?.longRuns;
    if (check !== undefined && check.nextBatchSize > 0) return { at: this.#safe!.result!.value, check };
    this.#probes ??= this.#thresholdProbes(estimate);
    return this.#probes.find((probe) => probe.check.nextBatchSize > 0);
  }

  /**
   * Chooses the parameter values to verify with much longer runs: one that clearly passed and one that clearly failed,
   * each as close to the threshold as possible. If the user's condition holds at no value, it picks both ends of the
   * range instead.
   */
  #thresholdProbes(estimate: ThresholdEstimate): readonly Probe[] {
    const { trials, isFalling, low = -Infinity, high = Infinity } = estimate;
    const probe = (side: readonly Trials[], kind: "holds" | "fails"): Probe[] => {
      const clear = side.find(
        ({ passed, runs, undecided }) =>
          (kind === "holds" ? passed : runs - passed) >= CLEAR_MAJORITY * (runs + undecided),
      );
      return clear === undefined ? [] : [{ at: clear.at, check: new LongRunCheck({ kind }) }];
    };
    const kind = this.#kindOf(estimate);
    if (kind === "nowhere") return [...probe(trials, "fails"), ...probe(trials.toReversed(), "fails")];
    // The condition held over the whole parameter range, but only one end of the range has been verified with longer
    // runs. Verify the other end too, because the condition may be more likely to fail there.
    if (kind === "everywhere" && this.#contradictions.length === 0)
      return probe(isFalling ? trials : trials.toReversed(), "holds");
    if (kind !== "found") return [];
    const below = trials.filter(({ at }) => at <= low).toReversed();
    const above = trials.filter(({ at }) => at >= high);
    // Skip the passing side if the longer runs have already overturned a result. The user then already knows that a
    // value can pass in a normal run and fail in a longer one.
    const passingSide = this.#contradictions.length > 0 ? [] : isFalling ? below : above;
    return [...probe(passingSide, "holds"), ...probe(isFalling ? above : below, "fails")];
  }

  #kindOf({
    trials,
    isFalling,
    low,
    high,
  }: ThresholdEstimate): Exclude<ThresholdResult["kind"], "not-monotone"> {
    const { range } = this.#plan;
    const { passed, runs } = pool(trials);
    const undecided = trials.reduce((sum, one) => sum + one.undecided, 0);
    if (undecided > runs) return "undecided";
    if (low === range.high) return isFalling ? "everywhere" : "nowhere";
    if (high === range.low) return isFalling ? "nowhere" : "everywhere";
    // A threshold can be located only if some runs passed and some failed.
    return passed === 0 || passed === runs ? "undecided" : "found";
  }

  #hasSafeSide(estimate: ThresholdEstimate): boolean {
    return (
      !this.#plan.isMedianOnly && pool(estimate.trials).passed > 0 && this.#kindOf(estimate) !== "nowhere"
    );
  }

  #safeResult(): Pick<ThresholdResult, "safe" | "requestsAtSafe" | "noSafeValue"> {
    const safe = this.#safe?.result;
    if (safe !== undefined) return { safe, requestsAtSafe: this.#requests.get(safe.value)! };
    return { noSafeValue: this.#safe?.isExhausted === true ? "unreliable" : "too-few-runs" };
  }

  #locate(trials: readonly Trials[]): ThresholdEstimate | undefined {
    return trials.length < 2 ? undefined : locateThreshold(trials, this.#plan);
  }

  #sorted(pending: readonly Outcome[] = []): Trials[] {
    const trials = new Map(this.#trials);
    for (const outcome of pending) record(trials, outcome);
    return Array.from(trials.values()).sort((one, other) => one.at - other.at);
  }

  #reversal({ isFalling }: ThresholdEstimate, trials = this.#sorted()): Reversal | undefined {
    return findReversal(toDecreasing(trials, isFalling));
  }

  /** Returns the parameter values for the next runs, or an empty list when sampling is finished. */
  #nextValues(): readonly number[] {
    if (this.#runs === 0) return scanValues(this.#plan).flatMap((value) => repeatValue(value, SCAN_RUNS));
    const estimate = this.#estimate;
    if (estimate === undefined) return [];
    if (this.#safe === undefined) {
      const values = this.#nextThresholdValues(estimate).slice(
        0,
        Math.max(0, this.#thresholdBudget() - this.#runs),
      );
      if (values.length > 0 || !this.#hasSafeSide(estimate) || this.#reversal(estimate) !== undefined)
        return values;
      this.#safe = new SafeValueSearch(this.#plan, estimate);
    }
    const safe = this.#safe.result;
    if (safe === undefined) return this.#safe.next();
    const toRecheck = this.#sorted().filter(
      ({ at, passed, runs }) => passed < runs && (estimate.isFalling ? at < safe.value : at > safe.value),
    );
    return toRecheck.flatMap(({ at, runs, undecided }) =>
      repeatValue(at, Math.max(0, RECHECK_RUNS - runs - undecided)),
    );
  }

  #nextThresholdValues(estimate: ThresholdEstimate): readonly number[] {
    if (this.#isStuck || this.#hasSampledAroundUndecided) return this.#sampleAroundUndecided(estimate);
    if (this.#runs <= SCAN_VALUES * SCAN_RUNS && !this.#hasRescanned) {
      const rise = findReversal(estimate.falling, SUSPECTED_REVERSAL_STATISTIC);
      this.#hasRescanned = rise !== undefined;
      if (rise !== undefined)
        return [...rise.lower, ...rise.higher].flatMap(({ at }) => repeatValue(at, RESCAN_RUNS));
    }
    if (this.#hasRescanned && findReversal(estimate.falling) !== undefined) return [];
    if (!estimate.isSettled) return this.#pairs(estimate);
    return [...this.#sampleAroundUndecided(estimate), ...this.#balanceEnds(estimate)];
  }

  /**
   * Returns parameter values for extra runs if all runs so far passed, or all failed. Such results do not show which
   * end of the range is closer to a threshold, so the search may have spent most of its runs at the wrong end.
   *
   * The neglected end is brought up to the same number of runs. If all runs passed, that number is at least enough to
   * show a high pass rate, such as 59 runs for 95% at 95% confidence.
   */
  #balanceEnds({ trials }: ThresholdEstimate): readonly number[] {
    const { passed, runs } = pool(trials);
    if (passed > 0 && passed < runs) return [];
    const { probability, confidence } = this.#plan;
    const [first, last] = [trials[0]!, trials.at(-1)!];
    const [end, opposite] = passed === 0 ? [last, first] : [first, last];
    const safeRuns = passed === 0 ? 0 : Math.ceil(ln(1 - confidence) / ln(safeProbability(probability)));
    return repeatValue(end.at, Math.max(0, Math.max(opposite.runs, safeRuns) - end.runs - end.undecided));
  }

  /**
   * Returns parameter values for one more batch, to narrow a confidence interval that is wide because of runs without a
   * verdict. For example, if the interval is [100, 200] and the runs at 140 and 160 gave no verdict, it tries 120 and
   * 180.
   */
  #sampleAroundUndecided({ trials, low, high, point, isPrecise }: ThresholdEstimate): readonly number[] {
    if (isPrecise || this.#hasSampledAroundUndecided) return [];
    this.#hasSampledAroundUndecided = true;
    const inside = trials.filter(
      ({ at, undecided }) => undecided > 0 && at > (low ?? -Infinity) && at < (high ?? Infinity),
    );
    const tolerance = toleranceAt(point, this.#plan);
    const step = Math.max(this.#plan.isInteger ? 1 : 0, roundStep(tolerance / 2));
    return [
      [low, inside[0]?.at],
      [inside.at(-1)?.at, high],
    ].flatMap(([from, to]) =>
      from === undefined || to === undefined || to - from <= Math.max(tolerance, step)
        ? []
        : repeatValue(Number((Math.round((from + to) / 2 / step) * step).toPrecision(12)), WIDE_RUNS),
    );
  }

  /**
   * Returns how many runs may be spent on locating the threshold. The rest of `maxRuns`, at most half, is reserved for
   * finding a parameter value to recommend (see `SafeValueSearch`). If half of `maxRuns` is too little to test even one
   * such value, all runs go to the threshold.
   */
  #thresholdBudget(): number {
    const { maxRuns, probability, isMedianOnly } = this.#plan;
    if (isMedianOnly) return maxRuns;
    const reserve = Math.round(SAFE_RESERVE / (1 - safeProbability(probability)));
    return maxRuns / 2 < reserve / 3 ? maxRuns : maxRuns - Math.min(reserve, Math.floor(maxRuns / 2));
  }

  /**
   * Returns the parameter value of each run in the next batch. Half of the runs are below the estimated threshold, and
   * half are above it.
   */
  #pairs({ point, width, low, high, assumes }: ThresholdEstimate): readonly number[] {
    const { range, isInteger } = this.#plan;
    const tolerance = toleranceAt(point, this.#plan);
    const half = ((high ?? range.high) - (low ?? range.low)) / 2;
    const isWide = half > 4 * tolerance;
    const offset = isWide
      ? Math.max(tolerance, Math.min(half / 2, 1.5 * width))
      : Math.max(0.95 * tolerance, assumes === "logistic" ? MIN_OFFSET_WIDTHS * width : 0);
    const step = isInteger ? Math.max(1, roundStep(tolerance / 2)) : roundStep(tolerance / 2);
    const below = Math.min(Math.ceil((point - offset) / step), Math.floor(point / step)) * step;
    const above = Math.max(Math.floor((point + offset) / step) * step, below + step);
    const runsPerSide = isWide
      ? WIDE_RUNS / 2
      : Math.ceil(Math.max(NARROW_RUNS, this.#runs * BATCH_GROWTH) / 2);
    return [below, above].flatMap((value) => {
      const exact = Number(value.toPrecision(12));
      return repeatValue(Math.min(range.high, Math.max(range.low, exact)), runsPerSide);
    });
  }

  /**
   * Estimates the total number of runs that the search will need, for progress reports. It assumes that halving the
   * width of the threshold's confidence interval takes at most four times as many runs.
   */
  #expected(): number {
    const { range, maxRuns } = this.#plan;
    if (this.#estimate === undefined) return maxRuns;
    if (this.#safe !== undefined) return Math.min(maxRuns, this.#runs + this.#safe.remainingRuns);
    const { low = range.low, high = range.high, point, isPrecise } = this.#estimate;
    if (isPrecise) return this.#runs;
    const ratio = (high - low) / 2 / toleranceAt(point, this.#plan);
    return Math.min(maxRuns, Math.ceil(this.#runs * Math.max(1, Math.min(8, ratio * ratio))));
  }
}

/** Returns evenly spaced values over the range, including both ends. */
function scanValues({ range, isInteger }: ThresholdPlan): readonly number[] {
  const step = (range.high - range.low) / (SCAN_VALUES - 1);
  const values = Array.from({ length: SCAN_VALUES }, (_, index) => range.low + index * step);
  const exact = values.map((value) => (isInteger ? Math.round(value) : Number(value.toPrecision(12))));
  return Array.from(new Set(exact));
}

function record(trials: Map<number, Trials>, { at, didHold }: Outcome): void {
  trials.set(at, addTrial(trials.get(at) ?? { at, passed: 0, runs: 0, undecided: 0 }, didHold));
}

function repeatValue(value: number, times: number): number[] {
  return Array.from({ length: times }, () => value);
}

/**
 * Returns a reversal (a place where the pass rate goes against its overall trend) with the actual pass counts from
 * `trials`, for reporting. The reversal's own counts may have passes and failures swapped, because the analysis inverts
 * a rising pass rate to make it fall.
 */
function asMeasured({ lower, higher }: Reversal, trials: readonly Trials[]): Reversal {
  const measured = (some: readonly Trials[]): readonly Trials[] =>
    some.map(({ at }) => trials.find((one) => one.at === at)!);
  return { lower: measured(lower), higher: measured(higher) };
}
