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
   * The outcome of the search.
   *
   * - `found`: the condition holds on one side of `point`.
   * - `everywhere`: it holds with at least the requested probability over the whole range.
   * - `nowhere`: it holds with less than that probability over the whole range.
   * - `not-monotone`: there is more than one threshold.
   * - `undecided`: too few runs were decided.
   */
  readonly kind: "found" | "everywhere" | "nowhere" | "not-monotone" | "undecided";
  /** Whether the condition holds below the threshold (`up-to`) or above it (`from`). */
  readonly holds: "up-to" | "from";
  readonly confidence: number;
  /**
   * A value on the passing side of the threshold, at which additional runs confirmed that the condition holds with high
   * probability.
   */
  readonly safe?: SafeValue;
  /** The requests of the runs at the safe value. */
  readonly requestsAtSafe?: RequestCounts;
  /**
   * Why there is no safe value although the condition holds in part of the range: no value qualifies (`unreliable`), or
   * the run limit was reached first (`too-few-runs`).
   */
  readonly noSafeValue?: "unreliable" | "too-few-runs";
  /** The estimated threshold, at which the condition holds with about the requested probability. */
  readonly point?: number;
  /** The confidence interval of the threshold. An end is absent if it may lie outside the range. */
  readonly low?: number;
  readonly high?: number;
  /**
   * What the interval assumes about the pass rate as a function of the value: only that it is monotonic (`falling`), or
   * also that it follows a logistic curve near the threshold (`logistic`).
   */
  readonly assumes?: "falling" | "logistic";
  readonly precision: number;
  readonly isPrecise: boolean;
  readonly reversal?: Reversal;
  /** All tried values, in ascending order. */
  readonly trials: readonly Trials[];
  readonly runs: number;
  /** Number of runs that did not decide the condition. The interval allows for either outcome. */
  readonly undecided: number;
  /** The reason that the most recent undecided run could not decide the condition. */
  readonly undecidedReason?: string;
  /** Number of runs that were repeated with a later end because they ended during a recovery or another transient. */
  readonly extended: number;
  /**
   * Values at which much longer runs contradict the runs of the scenario's own duration. These long runs are not part
   * of `trials`.
   */
  readonly contradictions: readonly (LongRunResult & { readonly at: number })[];
  /** The reason that long runs were skipped at some value: they exceeded a limit, or the load had ended. */
  readonly longRunsSkipped?: string;
  /**
   * A growing backlog that the condition does not measure, from the most recent run that had one while the condition
   * held.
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

/** Number of values in the initial scan of the range. `SCAN_RUNS` is the number of runs at each. */
const SCAN_VALUES = 9;
const SCAN_RUNS = 4;
/**
 * Number of additional runs at each value where the initial scan suggests that the pass rate is not monotonic. These
 * runs distinguish chance from a second threshold.
 */
const RESCAN_RUNS = 12;
/** The likelihood ratio statistic above which an apparent reversal gets additional runs. */
const SUSPECTED_REVERSAL_STATISTIC = 5;
/**
 * Number of runs per batch while the interval is wide. After that, a batch has at least `NARROW_RUNS` runs and at least
 * the fraction `BATCH_GROWTH` of the completed runs.
 */
const WIDE_RUNS = 8;
const NARROW_RUNS = 16;
const BATCH_GROWTH = 0.1;
/**
 * If the pass rate fits a logistic curve, the minimum distance of new runs from the threshold, in multiples of the
 * curve's `width`. Runs at this distance reveal the slope.
 */
const MIN_OFFSET_WIDTHS = 0.5;
/**
 * Determines the number of runs reserved for confirming a safe value: this constant divided by (1 - the safe
 * probability). That is enough for about three candidates.
 */
const SAFE_RESERVE = 15;
/**
 * If a run failed at a value that should be even safer than the safe value, that value is rerun until it has this many
 * runs.
 */
const RECHECK_RUNS = 32;
/**
 * A value is checked with long runs only if at least this fraction of its runs had the same outcome, so that a
 * contradiction is rarely due to chance.
 */
const CLEAR_MAJORITY = 0.75;

/**
 * Searches for the parameter value up to which, or from which, a condition holds with a given probability. It has four
 * stages:
 *
 * 1. Scan the whole range.
 * 2. Sample pairs of values, one on each side of the threshold, at a distance of about the interval's half-width, where
 *    they are most informative. Both sides always get the same number of runs, because stopping on the side that is
 *    decided first would reduce coverage.
 * 3. Look for a safe value (see `SafeValueSearch`). Any value beyond it at which a run failed is rerun, to test whether
 *    the response is monotonic.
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
  /** Whether most runs of the last batch were undecided, so that more runs would not help. */
  #isStuck = false;
  /** Whether an apparent second threshold has been sampled again. */
  #hasRescanned = false;
  #hasSampledAroundUndecided = false;
  /** The current estimate. */
  #estimate: ThresholdEstimate | undefined;
  /**
   * The search for a safe value, which starts once the threshold is located. `#estimate` no longer changes after that.
   */
  #safe: SafeValueSearch | undefined;
  #undecidedReason: string | undefined;
  #longRunsSkipped: string | undefined;
  #growingBacklog: ThresholdResult["growingBacklog"];
  #extended = 0;
  #scope: Scope = {};
  /** The check that the current batch belongs to, if it consists of long runs. */
  #probe: Probe | undefined;
  /** Long-run checks that confirm the result on each side of the threshold. Undefined until all other runs are done. */
  #probes: readonly Probe[] | undefined;
  readonly #contradictions: ThresholdResult["contradictions"][number][] = [];

  constructor(plan: ThresholdPlan) {
    this.#plan = plan;
  }

  get progress(): Experiment["progress"] {
    return { runs: this.#runs, expected: this.#expected() };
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
   * @param pending - Finished runs of the current batch, which `take` has not received yet. They do not affect later
   *   runs.
   */
  result(pending: readonly Outcome[] = []): ThresholdResult {
    const { confidence, precision } = this.#plan;
    const trials = this.#sorted(this.#probe === undefined ? pending : []);
    const located = this.#safe === undefined ? this.#locate(trials) : this.#estimate;
    const estimate = located && reconcile(located, trials, this.#plan);
    // An undecided run's reason may advise the user to make the scenario healthy without the fault. Drop that advice if
    // the condition passed at some values, because the varied parameter is then what makes the system unhealthy.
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
   * Returns the long-run check that needs runs next. The check of the safe value comes first, then the checks on each
   * side of the threshold.
   */
  #nextProbe(): Probe | undefined {
    const estimate = this.#estimate;
    // Skip long runs if the condition is a boolean metric, which has no time window to extend.
    if (this.#plan.condition.kind === "metric" || estimate === undefined) return undefined;
    if (this.#reversal(estimate) !== undefined) return undefined;
    const check = this.#safe?.longRuns;
    if (check !== undefined && check.nextBatchSize > 0) return { at: this.#safe!.result!.value, check };
    this.#probes ??= this.#thresholdProbes(estimate);
    return this.#probes.find((probe) => probe.check.nextBatchSize > 0);
  }

  /**
   * Returns long-run checks for the nearest value with a clear outcome on each side of the threshold. If the condition
   * holds nowhere, it checks both ends of the range instead.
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
    // If the condition held everywhere, the safe value's check covers only one end of the range. Check the other end
    // too, because it may be the worse one.
    if (kind === "everywhere" && this.#contradictions.length === 0)
      return probe(isFalling ? trials : trials.toReversed(), "holds");
    if (kind !== "found") return [];
    const below = trials.filter(({ at }) => at <= low).toReversed();
    const above = trials.filter(({ at }) => at >= high);
    // Skip the passing side if long runs have already rejected a safe value, which shows that the threshold does not
    // hold in longer runs.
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
    // A threshold requires runs with both outcomes.
    return passed === 0 || passed === runs ? "undecided" : "found";
  }

  #hasSafeSide(estimate: ThresholdEstimate): boolean {
    return pool(estimate.trials).passed > 0 && this.#kindOf(estimate) !== "nowhere";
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
   * Returns extra runs if all runs so far have the same outcome. It is then unknown whether higher or lower values are
   * worse, but the other stages sample mostly one end of the range. This gives the neglected end as many runs as the
   * opposite end. If the condition holds, the neglected end also gets enough runs to show that it is safe.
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
   * If undecided runs keep the interval wide, returns one more round of samples, halfway between the undecided values
   * and each end of the interval.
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
   * Returns the number of runs available for locating the threshold. The rest, at most half of all runs, are reserved
   * for confirming a safe value. If half would be too few to confirm even one candidate, nothing is reserved.
   */
  #thresholdBudget(): number {
    const { maxRuns, probability } = this.#plan;
    const reserve = Math.round(SAFE_RESERVE / (1 - safeProbability(probability)));
    return maxRuns / 2 < reserve / 3 ? maxRuns : maxRuns - Math.min(reserve, Math.floor(maxRuns / 2));
  }

  /** Returns values for a batch with half of its runs below the threshold and half above it. */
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

  /** Estimates the total number of runs. The interval narrows at least with the square root of that number. */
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

/** Returns the reversal with the pass counts as measured, undoing any swap of passes and failures by `toDecreasing`. */
function asMeasured({ lower, higher }: Reversal, trials: readonly Trials[]): Reversal {
  const measured = (some: readonly Trials[]): readonly Trials[] =>
    some.map(({ at }) => trials.find((one) => one.at === at)!);
  return { lower: measured(lower), higher: measured(higher) };
}
