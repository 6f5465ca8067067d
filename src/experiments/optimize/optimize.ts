import { addValue, pluralize, createMoments, type Moments, groupDigits } from "../../base/index.ts";
import { formatCoverage, type Coverage } from "../../scenario/index.ts";
import { isSatisfied, type Condition } from "../threshold/condition.ts";
import { observedValue, sumCoverage } from "../sweep/cell.ts";
import type { Experiment } from "../experiment.ts";
import { addRequests, formatFailedRequests, type RequestCounts } from "../failed-requests.ts";
import {
  formatBacklogWarning,
  formatConfirmation,
  formatContradiction,
  formatLongRuns,
  formatScope,
  LongRunCheck,
  widenScope,
  type LongRunResult,
  type Scope,
} from "../long-runs.ts";
import { formatBounds } from "../sweep/run-warnings.ts";
import { meanInterval, proportionInterval } from "../statistics/confidence-intervals.ts";
import type { Estimate } from "../statistics/estimate.ts";
import type { SweepJob, SweepRow, SweepSet } from "../sweep/sweep.ts";

/**
 * The cost of a setting (one combination of parameter values), either computed from those values or measured in its
 * runs.
 */
export type Cost =
  | { readonly kind: "known"; readonly of: (set: SweepSet) => number }
  | { readonly kind: "metric"; readonly metric: string };

export interface OptimizePlan {
  readonly points: readonly SweepSet[];
  readonly cost: Cost;
  /** The constraint. It must hold in at least the fraction `probability` of the runs. */
  readonly condition: Condition;
  readonly probability: number;
  readonly confidence: number;
  /** Maximum number of runs per setting. */
  readonly maxRuns: number;
}

/** The results so far for one combination of parameter values (called a setting in this file). */
export interface EvaluatedSetting {
  readonly set: SweepSet;
  /**
   * The quantity being minimized, for this combination of parameter values. If it is a metric measured from the runs,
   * it has two special values:
   *
   * - NaN if no run gave a usable value, because the metric had no value or the run ended before the system had
   *   settled.
   * - Infinity if a run was overloaded or left too many requests unserved.
   */
  readonly cost: number;
  /**
   * The lowest and highest possible mean cost. Present if some runs could measure the cost only as a range.
   *
   * For example, if an event had not occurred by the end of a run, that run's cost may be "at least 5 s". Then `high`
   * is Infinity, and the mean in `cost` uses 5 s for that run.
   */
  readonly costBounds?: readonly [low: number, high: number];
  /**
   * Number of runs that were left out of the mean cost, because the cost metric had no value or the run ended before
   * the system had settled. Absent if there are none, or if `cost` is not finite.
   */
  readonly missingCosts?: number;
  /** The reason for an infinite cost, from the first run that had one. */
  readonly whyUnbounded?: string;
  /** If the cost is a latency metric, the counts of the requests that it is computed from, summed over the runs. */
  readonly coverage?: Coverage;
  /** The numbers of completed and failed client requests, summed over the runs. Absent before the first run. */
  readonly requests?: RequestCounts;
  readonly passed: number;
  /**
   * Total number of runs. This includes the `undecided` runs, which could not determine whether the constraint held.
   */
  readonly runs: number;
  readonly undecided: number;
  /**
   * The estimated probability that a run meets the user's constraint, such as a latency limit. Runs without a verdict
   * count as failures for the interval's lower bound and as passes for its upper bound.
   */
  readonly passRate?: Estimate;
  /**
   * Whether this combination of parameter values meets the user's constraint in the required fraction of runs.
   *
   * - `holds`, `fails`: established with the requested confidence.
   * - `undecided`: neither can be established, because too many individual runs could not tell whether the constraint
   *   held.
   * - `open`: more runs are needed.
   */
  readonly verdict: "holds" | "fails" | "undecided" | "open";
  /**
   * A sentence that explains why the constraint held, failed or was undecided in one example run, which need not be
   * typical. The example is the first run that agrees with `verdict`, such as the first failing run for `fails`. While
   * more runs are needed for a verdict, the first passing run is preferred.
   */
  readonly evidence?: string;
  /**
   * The result of testing these parameter values again with runs much longer than the scenario's duration. Only the
   * cheapest passing values and slightly cheaper failing values are tested this way.
   *
   * The long runs can change `verdict` from `holds` to `fails` or `undecided`. They never change another verdict, and
   * they do not count toward `runs`.
   */
  readonly longRuns?: LongRunResult;
  /**
   * Why the test with much longer runs was abandoned: its first run could not finish, for example because it exceeded
   * `run.limits`. If a later run of that test cannot finish, it counts as undecided in `longRuns` instead.
   */
  readonly longRunsSkipped?: string;
  /**
   * Describes a backlog that kept growing even though the run met the user's constraint, which does not measure that
   * backlog.
   *
   * A backlog that grows in a short run may level off later. So if a much longer run also met the constraint, that run
   * determines this field.
   */
  readonly growingBacklog?: string;
}

export interface OptimizeResult extends Scope {
  /**
   * The outcome of the search.
   *
   * - `found`: `best` meets the user's constraint, such as a latency limit, and every cheaper combination of parameter
   *   values fails it. If the cost is measured, "cheaper" means at least 1% (`COST_TOLERANCE`) below the cost of
   *   `best`.
   * - `none`: every combination fails the constraint.
   * - `inconclusive`: anything else.
   */
  readonly kind: "found" | "none" | "inconclusive";
  /**
   * The cheapest combination of parameter values that meets the user's constraint, such as a latency limit. If there is
   * none, the cheapest combination that met it in some runs but needs more runs for a verdict.
   */
  readonly best?: EvaluatedSetting;
  /** All combinations of parameter values, cheapest first. */
  readonly tried: readonly EvaluatedSetting[];
  readonly runs: number;
  /**
   * The number of parameter combinations that may cost less than `best` and have not been shown to violate the
   * constraint. It is 0 if there is no `best`.
   */
  readonly contenders: number;
}

interface Candidate {
  readonly set: SweepSet;
  /**
   * The lower and upper bound of each run's measured cost, in seed order. The bounds differ if the run could not
   * measure the cost exactly, such as the time until an event that never occurred. An entry is undefined if the cost is
   * missing or infinite.
   */
  readonly costs: (readonly [low: number, high: number] | undefined)[];
  /** The sum of the lower bounds in `costs`, and the sum of the upper bounds. */
  readonly totals: { low: number; high: number };
  /** Statistics of the finite costs. `isUnbounded` is set if any run had an infinite cost. */
  readonly cost: Moments;
  isUnbounded: boolean;
  whyUnbounded?: string | undefined;
  coverage?: Coverage;
  requests?: RequestCounts;
  passed: number;
  /** Total number of runs. `decided` counts those with a definite outcome. */
  runs: number;
  decided: number;
  /**
   * The explanation from the first run in which the constraint held (key `true`), failed (`false`) or could not be
   * evaluated (`undefined`).
   */
  readonly evidence: Map<boolean | undefined, string | undefined>;
  growingBacklog?: string | undefined;
  longRuns?: LongRunCheck;
  /**
   * The number of long runs started for this candidate. These are the runs, much longer than the scenario's duration,
   * that double-check its verdict. The nth long run uses seed n.
   */
  longSeeds: number;
}

/** Number of runs for each combination of parameter values in the first round. */
const INITIAL_RUNS = 4;
/**
 * The minimum number of runs before the search may abandon a parameter combination as `undecided`. That verdict means
 * that too many of its runs ended without showing whether the constraint holds.
 */
const MIN_RUNS_UNDECIDED = 16;
/**
 * How many failing parameter combinations get a second chance in much longer runs, in case their failure is only
 * temporary. For example, if the best passing combination has 10 replicas, the search retests those with 6 to 9.
 */
const MAX_PROBES = 4;
/**
 * Measured costs that differ by less than this fraction count as equal. Without a tolerance, no number of runs would
 * resolve a tie.
 */
const COST_TOLERANCE = 0.01;

/**
 * Finds the cheapest setting (combination of parameter values) that meets a constraint, by successive halving (after
 * Karnin, Koren & Somekh, "Almost optimal exploration in multi-armed bandits", 2013).
 *
 * 1. Run every setting with a few seeds.
 * 2. Eliminate the settings that clearly fail.
 * 3. Take the cheaper half of the remaining settings, and double their number of seeds.
 * 4. Repeat from step 2 until the cheapest remaining setting meets the constraint with the requested confidence.
 *
 * If all of the cheaper settings fail, the search returns to the more expensive ones that it set aside. All settings
 * use the same seeds (common random numbers).
 */
export class Optimizer implements Experiment {
  readonly #plan: OptimizePlan;
  readonly #candidates: readonly Candidate[];
  /** Number of parameter combinations to run in the next round. */
  #roundSize: number;
  /** The candidate for each job of the current batch. */
  #batch: readonly Candidate[] = [];
  #isLong = false;
  #runs = 0;
  #scope: Scope = {};

  constructor(plan: OptimizePlan) {
    this.#plan = plan;
    const { cost, points } = plan;
    this.#candidates = points.map((set) => ({
      set,
      cost: createMoments(cost.kind === "known" ? [cost.of(set)] : []),
      costs: [],
      totals: { low: 0, high: 0 },
      isUnbounded: false,
      passed: 0,
      runs: 0,
      decided: 0,
      evidence: new Map(),
      longSeeds: 0,
    }));
    this.#roundSize = points.length;
  }

  get progress(): Experiment["progress"] {
    const first = this.#candidates.length * INITIAL_RUNS;
    return { runs: this.#runs, expected: Math.max(this.#runs + this.#batch.length, 2 * first) };
  }

  next(): SweepJob[] {
    const open = this.#sortedCandidates().filter((one) => this.#isContender(one));
    const [leader] = open;
    const isDecided = leader === undefined || this.#isFinished(leader);
    const group = isDecided
      ? this.#nextToCompare(leader)
      : open.slice(0, this.#roundSize).filter((one) => !this.#isFinished(one));
    this.#isLong = group.length === 0;
    if (this.#isLong) return this.#nextLongRuns(leader);
    this.#roundSize = Math.max(2, Math.ceil(Math.min(this.#roundSize, open.length) / 2));
    this.#batch = group.flatMap((one) => {
      const extraRuns = Math.min(Math.max(INITIAL_RUNS, one.runs), this.#plan.maxRuns - one.runs);
      return new Array<Candidate>(extraRuns).fill(one);
    });
    const next = new Map<Candidate, number>();
    return this.#batch.map((one, index) => {
      const seed = (next.get(one) ?? one.runs) + 1;
      next.set(one, seed);
      return { index: this.#runs + index, seed: String(seed), set: one.set, isSearch: true };
    });
  }

  take(rows: readonly SweepRow[]): void {
    const { condition, cost } = this.#plan;
    for (const [index, row] of rows.entries()) {
      const one = this.#batch[index]!;
      if (this.#isLong) {
        // A short run may warn about a growing backlog, such as a queue, that would level off later. A long run is more
        // reliable. So if this long run met the constraint, its warning (or lack of one) replaces that of the short
        // runs.
        if (row.longRun?.whole === "valid") one.growingBacklog = row.growingBacklog;
        one.longRuns!.take(row);
        continue;
      }
      this.#scope = widenScope(this.#scope, row);
      one.runs++;
      one.requests = addRequests(one.requests, row);
      const passed = isSatisfied(condition, row);
      if (passed !== undefined) one.decided++;
      if (passed === true) one.passed++;
      one.growingBacklog ??= row.growingBacklog;
      if (!one.evidence.has(passed)) one.evidence.set(passed, row.evidence);
      if (cost.kind === "metric") addCost(one, row, cost.metric);
    }
    this.#runs += rows.length;
    this.#batch = [];
  }

  result(): OptimizeResult {
    const candidates = this.#sortedCandidates();
    const tried = candidates.map((one) => this.#describe(one));
    const best =
      tried.find(({ verdict }) => verdict === "holds") ??
      tried.find(({ verdict, passed }) => verdict === "open" && passed > 0);
    const contenders = best === undefined ? 0 : this.#contendersOf(candidates[tried.indexOf(best)]!).length;
    const isFound = best?.verdict === "holds" && Number.isFinite(best.cost) && contenders === 0;
    const kind = isFound
      ? "found"
      : tried.every(({ verdict }) => verdict === "fails")
        ? "none"
        : "inconclusive";
    return {
      kind,
      ...(best === undefined ? {} : { best }),
      tried,
      runs: this.#runs,
      contenders,
      ...this.#scope,
    };
  }

  /**
   * Returns the parameter combinations that could still beat `best`: they may cost less, and have not been shown to
   * violate the constraint. If the cost is measured in the runs, each run is compared with the run of `best` that used
   * the same seed.
   */
  #contendersOf(best: Candidate): Candidate[] {
    const { cost } = this.#plan;
    const bestCost = costOf(best);
    return this.#candidates.filter((one) => {
      const own = costOf(one);
      if (one === best || this.#verdictOf(one) === "fails") return false;
      if (Number.isNaN(own) || own < bestCost) return true;
      if (cost.kind === "known" || own === Infinity || Number.isNaN(bestCost)) return false;
      const excess = this.#excessOf(one, best);
      return excess === undefined || excess.low < 0;
    });
  }

  /**
   * Returns a confidence interval for how much more `one` costs than `best`, or undefined if there are too few runs. An
   * interval that reaches below 0 means that `one` may be cheaper.
   *
   * - Runs with the same seed are compared with each other.
   * - `COST_TOLERANCE` times the cost of `best` is added to each difference, so that a near tie does not count as
   *   cheaper.
   * - If a cost is known only as a range, the end that favors `one` is used.
   */
  #excessOf(one: Candidate, best: Candidate): Pick<Estimate, "low" | "high"> | undefined {
    if (best.totals.high === Infinity) return { low: -Infinity, high: -Infinity };
    const tolerance = COST_TOLERANCE * Math.abs(costOf(best));
    const differences = one.costs.flatMap((own, seed) => {
      const other = best.costs[seed];
      return own && other ? own[0] - other[1] + tolerance : [];
    });
    return meanInterval(createMoments(differences), this.#plan.confidence);
  }

  /**
   * Returns the candidates that need more runs to confirm that `leader`, the cheapest candidate so far, is really the
   * cheapest. This is needed only if the cost is a metric, which varies between runs. A cost that is computed from the
   * parameter values is exact.
   */
  #nextToCompare(leader: Candidate | undefined): Candidate[] {
    const { cost, maxRuns } = this.#plan;
    if (cost.kind === "known" || leader === undefined || this.#verdictOf(leader) !== "holds") return [];
    const contenders = this.#contendersOf(leader).filter(
      (one) => Number.isFinite(costOf(one)) && this.#verdictOf(one) !== "undecided",
    );
    const behind = contenders.filter(({ runs }) => runs < leader.runs);
    if (behind.length > 0) return behind;
    // `leader` is the cheapest passing candidate so far, and `contenders` are those that might still be cheaper. Run
    // `leader` again only if more data could settle one of these comparisons. More data does not help with costs that
    // are known only as overlapping ranges, such as "at least 5 s" and "at least 6 s".
    const canSeparate = contenders.some((one) => (this.#excessOf(one, leader)?.high ?? 0) >= 0);
    return canSeparate && leader.runs < maxRuns ? [leader] : [];
  }

  /**
   * Returns the next jobs that double-check a verdict with runs much longer than the scenario's duration. They test, in
   * this order:
   *
   * 1. The best parameter combination, if there is one, in case it fails later on.
   * 2. Slightly cheaper combinations that failed and passed at most half of their runs. Their failure may be only
   *    temporary, such as during a warm-up.
   */
  #nextLongRuns(best: Candidate | undefined): SweepJob[] {
    const { condition, probability, confidence } = this.#plan;
    // Skip the double-check with longer runs if the constraint is just a boolean metric, such as `recovered`. The
    // double-check works by extending the time window of a metric such as latency, and a boolean metric has no window.
    if (condition.kind === "metric") return [];
    if (best !== undefined && this.#verdictOf(best) === "holds")
      best.longRuns ??= new LongRunCheck({ kind: "reliable", probability, confidence });
    const isCheckingBest = (best?.longRuns?.nextBatchSize ?? 0) > 0;
    const failing = this.#sortedCandidates().filter(
      (one) =>
        this.#verdictOf(one) === "fails" &&
        one.passed <= one.runs / 2 &&
        (best === undefined || costSortKey(one) < costSortKey(best)),
    );
    this.#batch = (isCheckingBest ? [best!] : failing.slice(-MAX_PROBES)).flatMap((one) => {
      one.longRuns ??= new LongRunCheck({ kind: "fails" });
      return new Array<Candidate>(one.longRuns.nextBatchSize).fill(one);
    });
    return this.#batch.map((one, index) => {
      const seed = String(++one.longSeeds);
      return { index: this.#runs + index, seed, set: one.set, isSearch: true, isLong: true };
    });
  }

  /** Returns the candidates, cheapest first. Ties go to the higher success rate. */
  #sortedCandidates(): Candidate[] {
    return this.#candidates.toSorted(
      (one, other) =>
        costSortKey(one) - costSortKey(other) || other.passed * one.runs - one.passed * other.runs,
    );
  }

  /**
   * Returns whether a parameter combination is still under consideration, which is true in any of these cases:
   *
   * - It has been shown to meet the constraint.
   * - It has no verdict yet, and may still get more runs.
   * - It passed in every run, and lacks a verdict only because `maxRuns` is too low for the requested confidence.
   */
  #isContender(one: Candidate): boolean {
    const verdict = this.#verdictOf(one);
    return verdict === "holds" || (verdict === "open" && (!this.#isFinished(one) || one.passed === one.runs));
  }

  /** Returns whether more runs are unnecessary or not allowed. */
  #isFinished(one: Candidate): boolean {
    return one.runs >= this.#plan.maxRuns || this.#verdictOf(one) === "holds";
  }

  #verdictOf(one: Candidate): EvaluatedSetting["verdict"] {
    const { probability, confidence, maxRuns } = this.#plan;
    const interval = this.#probabilityOf(one);
    if (interval === undefined) return "open";
    if (interval.low >= probability) {
      const long = one.longRuns?.result;
      return long?.contradiction === undefined ? "holds" : long.undecided > 0 ? "undecided" : "fails";
    }
    if (interval.high < probability) return "fails";
    const cannotHold = proportionInterval(one.passed, one.runs, confidence)!.high < probability;
    return cannotHold && one.runs >= Math.min(maxRuns, MIN_RUNS_UNDECIDED) ? "undecided" : "open";
  }

  #probabilityOf({ passed, runs, decided }: Candidate): Estimate | undefined {
    const atLeast = proportionInterval(passed, runs, this.#plan.confidence);
    if (atLeast === undefined || decided === runs) return atLeast;
    return {
      ...atLeast,
      high: proportionInterval(passed + runs - decided, runs, this.#plan.confidence)!.high,
    };
  }

  #describe(one: Candidate): EvaluatedSetting {
    const { set, passed, runs, decided, coverage, requests } = one;
    const [share, verdict] = [this.#probabilityOf(one), this.#verdictOf(one)];
    const mayHold = verdict === "holds" || (verdict === "open" && passed > 0);
    const outcomes = verdict === "fails" ? [false] : mayHold ? [true] : [undefined, false, true];
    const longRuns = one.longRuns?.result;
    const isMeasured = Number.isFinite(costOf(one));
    const missingCosts = isMeasured ? one.costs.filter((range) => range === undefined).length : 0;
    const [low, high] = [one.totals.low / one.cost.count, one.totals.high / one.cost.count];
    const evidence =
      longRuns?.contradiction === "fails-later"
        ? longRuns.evidence
        : outcomes.map((outcome) => one.evidence.get(outcome)).find((text) => text !== undefined);
    return {
      set,
      cost: costOf(one),
      ...(isMeasured && low < high && { costBounds: [low, high] as const }),
      ...(missingCosts > 0 && { missingCosts }),
      ...(one.whyUnbounded === undefined ? {} : { whyUnbounded: one.whyUnbounded }),
      ...(coverage === undefined ? {} : { coverage }),
      ...(requests === undefined ? {} : { requests }),
      passed,
      runs,
      undecided: runs - decided,
      ...(share === undefined ? {} : { passRate: share }),
      verdict,
      ...(evidence === undefined ? {} : { evidence }),
      ...(longRuns === undefined ? {} : { longRuns }),
      ...(one.growingBacklog === undefined ? {} : { growingBacklog: one.growingBacklog }),
      ...(one.longRuns?.skipReason === undefined ? {} : { longRunsSkipped: one.longRuns.skipReason }),
    };
  }
}

/** Formats the conclusion of a search, for the CLI and the web app. */
export function formatOptimizeResult(
  result: OptimizeResult,
  formatSetting: (set: SweepSet) => string,
): string {
  const contradicted = result.tried.find(({ longRuns }) => longRuns?.contradiction !== undefined);
  const note = contradicted && formatContradiction(formatSetting(contradicted.set), contradicted.longRuns!);
  const { best } = result;
  const warning = best?.growingBacklog && formatBacklogWarning(formatSetting(best.set), best.growingBacklog);
  const failures = best && formatFailedRequests(formatSetting(best.set), best.requests);
  return [formatConclusion(result, formatSetting), failures, warning, note]
    .filter((text) => text !== undefined)
    .join(" ");
}

function formatConclusion(result: OptimizeResult, formatSetting: (set: SweepSet) => string): string {
  const { kind, best, tried } = result;
  const scope = formatScope(result);
  if (kind === "none")
    return tried.some(({ longRuns }) => longRuns?.contradiction === "fails-later")
      ? `No combination both meets the constraint${scope} and keeps meeting it in longer runs.`
      : `No combination meets the constraint${scope}.`;
  if (best === undefined) {
    const undecided = tried.find(
      (one) => one.verdict === "undecided" || (one.verdict !== "fails" && one.undecided > 0),
    );
    return `Inconclusive: ${undecided?.evidence ?? "too few runs to recommend a combination"}.`;
  }
  const { set, cost, passed, runs, verdict } = best;
  const note = formatCostNote(best);
  if (Number.isNaN(cost))
    return "Inconclusive: the runs give no value for the cost, or they end before the cost has settled (a backlog is growing, a reserve is draining or a cache is filling). Use a longer run.until, or limit the time span of the cost.";
  if (cost === Infinity)
    return `Inconclusive: the cost of ${formatSetting(set)} is unbounded${best.whyUnbounded === undefined ? note : ` (${best.whyUnbounded})`}, and no combination with a finite cost was shown to meet the constraint. Add capacity, or use a lower percentile as the cost.`;
  const found = `${formatSetting(set)}, at a cost of ${Number(cost.toPrecision(6))}${note}`;
  if (verdict !== "holds")
    return `Perhaps ${found}${scope === "" ? "" : `,${scope}`}: it passed in ${groupDigits(passed)} of ${groupDigits(runs)} runs, too few to be sure.`;
  const confirmation = scope === "" ? "" : ` ${formatConfirmation(best.longRuns, best.longRunsSkipped)}`;
  return kind === "found"
    ? `The cheapest${scope}: ${found}.${confirmation}`
    : `Inconclusive: ${found}, meets the constraint${scope}, but the runs do not rule out ${pluralize(result.contenders, "cheaper combination")}.${confirmation}`;
}

/** Returns the caveats of a measured cost, in parentheses after a space, or an empty string if there are none. */
export function formatCostNote({ costBounds, coverage, missingCosts, runs }: EvaluatedSetting): string {
  const bounds = costBounds === undefined ? "" : `known only within bounds: ${formatBounds(...costBounds)}`;
  const missing =
    missingCosts === undefined
      ? ""
      : `${groupDigits(missingCosts)} of ${groupDigits(runs)} runs gave no cost`;
  const note = [bounds, formatCoverage(coverage), missing].filter((text) => text !== "").join("; ");
  return note === "" ? "" : ` (${note})`;
}

/**
 * Formats how many runs of one parameter combination met the user's constraint, such as "28 of 30", for the CLI and the
 * web app.
 */
export function formatPassCount({ passed, runs, undecided, longRuns }: EvaluatedSetting): string {
  const long = longRuns && `; ${formatLongRuns(longRuns)}`;
  return `${groupDigits(passed)} of ${groupDigits(runs)}${undecided === 0 ? "" : `, ${groupDigits(undecided)} undecided`}${long ?? ""}`;
}

function addCost(candidate: Candidate, row: SweepRow, metric: string): void {
  const bounds = row.metricBounds?.[metric];
  // If the cost is the time until an event and the event never occurred, the run gives only a lower bound on the cost.
  // Use that bound, because omitting such runs would drop the most expensive ones.
  const value = observedValue(row, { kind: "metric", name: metric }) ?? bounds?.[0] ?? null;
  const range = value === null || value === Infinity ? undefined : (bounds ?? ([value, value] as const));
  candidate.costs.push(range);
  if (value === null) return;
  if (range === undefined) candidate.isUnbounded = true;
  else {
    addValue(candidate.cost, value);
    candidate.totals.low += range[0];
    candidate.totals.high += range[1];
  }
  candidate.whyUnbounded ??= row.whyUnbounded?.[metric];
  const coverage = row.coverage?.[metric];
  if (coverage !== undefined) candidate.coverage = sumCoverage(coverage, candidate.coverage);
}

function costOf({ cost, isUnbounded }: Candidate): number {
  return isUnbounded ? Infinity : cost.count === 0 ? Number.NaN : cost.mean;
}

/** Returns the sort key of a cost. Costs that are unknown or have no upper bound sort after all finite ones. */
function costSortKey(candidate: Candidate): number {
  const cost = costOf(candidate);
  return Number.isNaN(cost) || (cost < Infinity && candidate.totals.high === Infinity)
    ? Number.MAX_VALUE
    : cost;
}
