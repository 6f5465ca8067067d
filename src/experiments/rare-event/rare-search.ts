import type { Experiment, ExperimentProgress } from "../experiment.ts";
import { halfWidth, type Estimate } from "../statistics/estimate.ts";
import {
  MIN_EFFECTIVE_SAMPLES,
  proportionInterval,
  ratioInterval,
  type RatioSample,
} from "../statistics/confidence-intervals.ts";
import type { DirectRun, RareJob, RareJobResult, RareSetup } from "./rare-job.ts";
import type { RareEstimate, RarePath } from "./flux.ts";

export interface RareResult {
  /**
   * How the mean time until the rare event was estimated: by counting its occurrences in an ordinary simulation
   * (`direct`), or by forward flux sampling (`splitting`). Absent if there is no estimate.
   */
  readonly method?: "direct" | "splitting";
  /**
   * Why forward flux sampling (see `estimateRareEvent`) would give an unreliable estimate for this scenario, for
   * example because the load changes over time. Absent if no such reason was found.
   */
  readonly inapplicable?: string;
  /** If there is no estimate, the reason and a suggested next step. */
  readonly inconclusive?: string;
  /**
   * What happened in the ordinary simulation that the search starts with. `hits` is the number of times that the rare
   * event occurred in it. Absent if that simulation did not start.
   */
  readonly observed?: {
    readonly durationUs: number;
    readonly hits: number;
    readonly firstHitUs?: number;
    readonly maxLevel: number;
  };
  /** Number of independent estimates that have been computed, each by one call to `estimateRareEvent`. */
  readonly estimates: number;
  /**
   * The probability that the watched gauge (such as a queue length), once above its healthy range, climbs to the user's
   * threshold before it falls back into that range.
   */
  readonly probability?: Estimate;
  /** Mean time from the start of a run until the watched gauge first reaches the user's threshold, in seconds. */
  readonly meanTimeS?: Estimate;
  readonly isPrecise: boolean;
  readonly path?: RarePath;
}

interface Limits {
  readonly confidence: number;
  readonly precision: number;
  readonly maxEstimates: number;
}

/** The defaults and upper limits of the search's options, which the CLI and the web app share. */
export const RARE_DEFAULTS = { baseline: 0, splits: 200, precision: 0.25, maxRuns: 1_000 } as const;
export const MAX_RARE_LEVEL = 1_000_000_000;
export const MAX_RARE_COUNT = 1_000_000;

type Finding = Pick<RareResult, "method" | "probability" | "meanTimeS" | "isPrecise">;

/** The search gives up if the rare event has not occurred in any run after this many calls to `estimateRareEvent`. */
const MAX_EMPTY_ESTIMATES = 50;
/**
 * The search checks the probabilities from `estimateRareEvent` against the frequencies seen in an ordinary simulation,
 * by testing whether their confidence intervals overlap. This is the confidence level of those intervals. It is high to
 * keep false alarms rare.
 */
const CHECK_CONFIDENCE = 0.999;
const UNFINISHED = "the direct run did not finish; allow more time";

/**
 * Estimates the mean time until a gauge, such as a queue length, first reaches a high threshold.
 *
 * An ordinary simulation (the direct run) comes first, and provides the result if it reaches the threshold often
 * enough. Otherwise the search uses splitting, which repeatedly resumes runs from checkpoints at which the gauge was
 * already high (see `estimateRareEvent`). It averages independent splitting estimates until their mean is precise
 * enough. For seed S, they use the seeds S.1, S.2, and so on. The result does not depend on the order in which the
 * estimates arrive.
 *
 * Splitting assumes that load and configuration are constant, and that the system forgets its past whenever the gauge
 * returns to its healthy range. The search guards against wrong estimates in two ways:
 *
 * - It skips splitting if the scenario or the direct run shows that an assumption is false.
 * - It discards the splitting estimates if they mispredict how often the direct run reached lower gauge values.
 */
export class RareSearch implements Experiment<RareJob, RareJobResult> {
  readonly isPipelined = true;
  readonly #prepared: RareSetup;
  readonly #limits: Limits;
  #direct: DirectRun | undefined;
  readonly #estimates: RareEstimate[] = [];
  /** Estimates that arrived out of order, by seed. */
  readonly #outOfOrder = new Map<string, RareEstimate>();
  #started = 0;
  #isOver = false;

  constructor(prepared: RareSetup, limits: Limits) {
    this.#prepared = prepared;
    this.#limits = limits;
  }

  /**
   * Progress is the number of completed calls to `estimateRareEvent`. The expected number assumes that the confidence
   * interval shrinks with its square root. Until there is an interval, it is the typical number that one requires.
   */
  get progress(): ExperimentProgress {
    const runs = this.#estimates.length;
    const { precision, maxEstimates } = this.#limits;
    const mean = this.#fromSplitting()?.meanTimeS;
    const excess = mean && halfWidth(mean) / (precision * mean.value);
    const needed = excess === undefined ? 2 * MIN_EFFECTIVE_SAMPLES : Math.ceil(runs * excess * excess);
    return { runs, expected: Math.max(runs + 1, Math.min(needed, maxEstimates)) };
  }

  /**
   * Returns one job, or none if the search is finished. Also returns none until the first job, an ordinary simulation,
   * has finished, because later jobs depend on its result.
   */
  next(): RareJob[] {
    const { source, query, seed } = this.#prepared;
    if (this.#started === 0) {
      this.#started++;
      return [{ source, query, seed }];
    }
    if (
      this.#direct === undefined ||
      this.#direct.isPartial ||
      this.#isOver ||
      this.#started > this.#limits.maxEstimates
    )
      return [];
    const probes = this.#direct.peaks.map(({ level }) => level);
    return [{ source, query, seed: this.#seedOf(this.#started++), probes }];
  }

  take(results: readonly RareJobResult[]): void {
    for (const result of results) this.#takeResult(result);
  }

  #takeResult(jobResult: RareJobResult): void {
    if (jobResult.kind === "direct") {
      this.#direct = jobResult.run;
      this.#isOver = !jobResult.run.isPartial && this.#isDecided();
      return;
    }
    this.#outOfOrder.set(jobResult.seed, jobResult.estimate);
    for (
      let next = this.#outOfOrder.get(this.#seedOf(this.#estimates.length + 1));
      next !== undefined && !this.#isOver;
    ) {
      this.#estimates.push(next);
      this.#isOver = this.#estimates.length === this.#limits.maxEstimates || this.#isDecided();
      next = this.#outOfOrder.get(this.#seedOf(this.#estimates.length + 1));
    }
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  result(): RareResult {
    const direct = this.#direct;
    const estimates = this.#estimates.length;
    if (direct === undefined) return { estimates, isPrecise: false, inconclusive: UNFINISHED };
    const { durationUs, hitsUs, maxLevel } = direct;
    const observed = {
      durationUs,
      hits: hitsUs.length,
      ...(hitsUs.length === 0 ? {} : { firstHitUs: hitsUs[0]! }),
      maxLevel,
    };
    const directResult = this.#fromDirectRun(direct);
    const splittingResult = this.#fromSplitting();
    // Counting rare events in an ordinary simulation needs no assumptions about the system. So prefer that result to
    // the one from splitting whenever it is precise enough.
    const isDirectPrecise = directResult?.isPrecise === true;
    const inapplicable =
      isDirectPrecise || direct.isPartial
        ? undefined
        : (this.#findViolatedAssumption(direct) ?? (splittingResult && this.#findDisagreement(direct)));
    const best =
      isDirectPrecise || inapplicable !== undefined ? directResult : (splittingResult ?? directResult);
    const path = direct.path ?? this.#estimates.find((one) => one.path !== undefined)?.path;
    return {
      ...(best ?? { isPrecise: false, inconclusive: this.#whyInconclusive(direct, inapplicable) }),
      ...(inapplicable === undefined ? {} : { inapplicable }),
      ...(path === undefined ? {} : { path }),
      observed,
      estimates,
    };
  }

  #seedOf(estimate: number): string {
    return `${this.#prepared.seed}.${estimate}`;
  }

  #isDecided(): boolean {
    const { isPrecise, inapplicable, path } = this.result();
    const isUnreachable = path === undefined && this.#estimates.length >= MAX_EMPTY_ESTIMATES;
    return isPrecise || inapplicable !== undefined || isUnreachable;
  }

  #whyInconclusive({ hitsUs, maxLevel, isPartial }: DirectRun, inapplicable: string | undefined): string {
    const estimates = this.#estimates;
    if (this.#prepared.nonstationaryReason !== undefined)
      return `the scenario is not stationary; ${this.#alternative()}`;
    if (hitsUs[0] === 0) return "the level is reached at the start; try a higher --threshold";
    if (isPartial) return UNFINISHED;
    if (inapplicable !== undefined && maxLevel === 0)
      return "the level stayed at 0 in the direct run; check that the scenario has a load that can raise it";
    if (inapplicable !== undefined)
      return `splitting does not apply, and the direct run reached the threshold too few times; ${hitsUs.length === 0 ? "try a lower --threshold or" : "try"} a larger --splits`;
    if (estimates.length < MIN_EFFECTIVE_SAMPLES)
      return `a confidence interval needs at least ${MIN_EFFECTIVE_SAMPLES} estimates; allow more time or more --max-runs`;
    const highest = estimates.reduce((max, one) => Math.max(max, one.maxLevel), maxLevel);
    return highest < this.#prepared.query.threshold
      ? `no run exceeded level ${highest}; unless the scenario limits the level, try a larger --splits`
      : "a few estimates dominate the mean; try a larger --splits, or allow more time or more --max-runs";
  }

  /**
   * Returns advice for the user when the search cannot give an estimate because the scenario's load or configuration
   * changes over time.
   *
   * If the search watches a single value on a single node, such as one server's queue length, the advice is to measure
   * the `time-until` metric instead. That metric does not support sums, so in other cases the advice is to remove the
   * changes.
   */
  #alternative(): string {
    const metric = this.#prepared.timeUntilMetric;
    return metric !== undefined
      ? `measure the time until a periodic sample shows the level instead, as in \`lightcone run FILE --precision 10% --metric "${metric}"\``
      : "remove its scheduled changes";
  }

  #findViolatedAssumption({
    durationUs,
    timeAtBaselineUs,
    excursions,
    rareBranch,
    slowCycle,
  }: DirectRun): string | undefined {
    const { nonstationaryReason, heavyTail, query } = this.#prepared;
    const { baseline, splits } = query;
    if (nonstationaryReason !== undefined) return nonstationaryReason;
    if (durationUs === 0 && excursions > 0) return `the level is above ${baseline} from the start`;
    if (excursions === 0) return `the level never rises above ${baseline} in the direct run`;
    if (excursions < splits)
      return 2 * timeAtBaselineUs > durationUs
        ? `the level seldom rises above ${baseline}: --baseline is above its usual level, or the load is very low`
        : `the level seldom returns to ${baseline}: the system is overloaded, or --baseline is below its usual level`;
    if (slowCycle !== undefined) return `${slowCycle}, so the risk varies over time`;
    // Reject a scenario in which a single rare event, such as one extremely slow request, could push the watched value
    // to the threshold. `estimateRareEvent` assumes that the value climbs gradually, so it would miss such a jump.
    const jump = heavyTail ?? rareBranch;
    if (jump !== undefined) return `a single rare event may raise the level to the threshold: ${jump}`;
    return this.#estimates.some(({ isStuck }) => isStuck)
      ? `some runs neither reach the threshold nor return to ${baseline}: the system can stay in between, so try a lower --threshold`
      : undefined;
  }

  /**
   * Cross-checks `estimateRareEvent` against the ordinary simulation. For example, it may predict that a queue reaches
   * length 40 about 50 times, while the simulation saw that only 5 times. Compares the two for each value in `peaks`,
   * and describes the first significant disagreement, if any.
   */
  #findDisagreement({ excursions, peaks }: DirectRun): string | undefined {
    for (const [index, { level, count }] of peaks.entries()) {
      const samples = this.#estimates.map(({ probes }): RatioSample => [probes[index]!, 1]);
      const predicted = ratioInterval(samples, CHECK_CONFIDENCE);
      const seen = proportionInterval(count, excursions, CHECK_CONFIDENCE)!;
      if (predicted === undefined || (seen.low <= predicted.high && predicted.low <= seen.high)) continue;
      const expected = Number((predicted.value * excursions).toPrecision(2));
      return `splitting predicts that ${expected} of ${excursions} excursions reach ${level}, but ${count} do in the direct run: the system probably depends on slowly changing state that the level does not measure`;
    }
    return undefined;
  }

  #fromDirectRun({ hitsUs, durationUs, excursions }: DirectRun): Finding | undefined {
    const samples = hitsUs.map((atUs): RatioSample => [atUs / 1e6, 1]);
    // The mean time until the rare event is the total simulated time divided by the number of occurrences. The
    // simulation may have ended partway through a run, before the event occurred. That time counts too, so add it as a
    // sample with 0 occurrences. If it makes up most of the total, the data is too thin, and `ratioInterval` returns no
    // estimate.
    const censoredUs = hitsUs.reduce((leftUs, atUs) => leftUs - atUs, durationUs);
    if (censoredUs > 0) samples.push([censoredUs / 1e6, 0]);
    const { confidence } = this.#limits;
    const meanTimeS = ratioInterval(samples, confidence);
    return (
      meanTimeS &&
      this.#finding("direct", meanTimeS, proportionInterval(hitsUs.length, excursions, confidence)!)
    );
  }

  #fromSplitting(): Finding | undefined {
    const intervalOf = (sampleOf: (one: RareEstimate) => RatioSample): Estimate | undefined =>
      ratioInterval(this.#estimates.map(sampleOf), this.#limits.confidence);
    const probability = intervalOf((one) => [one.probability, 1]);
    const meanTimeS = intervalOf((one) => [one.cycleUs / 1e6, one.probability]);
    if (probability === undefined || meanTimeS === undefined) return undefined;
    return this.#finding("splitting", meanTimeS, { ...probability, high: Math.min(1, probability.high) });
  }

  #finding(method: "direct" | "splitting", meanTimeS: Estimate, probability: Estimate): Finding {
    const isPrecise = halfWidth(meanTimeS) <= this.#limits.precision * meanTimeS.value;
    return { method, probability, meanTimeS, isPrecise };
  }
}
