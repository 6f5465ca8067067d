import { createMoments, exp, formatDuration } from "../../base/index.ts";
import { findSlowCycle } from "../../scenario/index.ts";
import { halfWidth, type Estimate } from "../statistics/estimate.ts";
import { meanInterval } from "../statistics/mean.ts";
import { shareInterval } from "../statistics/share.ts";
import type { DirectRun } from "./direct-run.ts";
import type { RareEstimate, RarePath } from "./flux.ts";
import type { PreparedRare, RareAnswer, RareJob } from "./rare-job.ts";

export interface RareResult {
  /** Where `everyS` comes from: hits counted in the direct run, or forward flux sampling. Absent without an estimate. */
  readonly method?: "direct" | "splitting";
  /** Why splitting does not apply to this scenario, if it does not. */
  readonly inapplicable?: string;
  /** True if splitting has an estimate that is withheld, because its assumptions are not confirmed yet. */
  readonly isUnconfirmed?: true;
  /** What the direct run showed. Absent if it did not finish. */
  readonly observed?: {
    readonly durationUs: number;
    readonly hits: number;
    readonly firstHitUs?: number;
    readonly maxLevel: number;
  };
  /** Number of splitting estimates. */
  readonly estimates: number;
  /** The probability that the level is reached before the system is calm again, once it has left the calm. */
  readonly probability?: Estimate;
  /** Mean time between two excursions that reach the level, s; without `high` if the interval has no upper limit. */
  readonly everyS?: { readonly value: number; readonly low: number; readonly high?: number };
  readonly isPrecise: boolean;
  readonly path?: RarePath;
}

interface Limits {
  readonly confidence: number;
  readonly precision: number;
  readonly most: number;
}

/** Splitting estimates are so skewed that fewer than this give no valid interval, and therefore no result. */
export const MIN_RARE_ESTIMATES = 8;
/** With fewer hits, the gaps between them say too little about their variance, and the hits are taken to be a Poisson process. */
const MIN_HITS_FOR_GAPS = 30;
/** Confidence of both intervals in the comparison of splitting with the direct run. It keeps false alarms rare. */
const CHECK_CONFIDENCE = 0.999;

/**
 * Estimates how often a level is reached. A direct run comes first, and is the answer if it sees the level often enough. Otherwise
 * independent splitting estimates follow, with the seeds S.1, S.2, … for the seed S, until their mean is precise enough; which of them count does not
 * depend on the order in which they arrive.
 *
 * Splitting assumes a stationary system that forgets its past whenever it is calm. It is not used if the scenario rules that out,
 * or if it disagrees with the direct run about the lower levels that both can measure.
 */
export class RareSearch {
  readonly #prepared: PreparedRare;
  readonly #limits: Limits;
  #direct: DirectRun | undefined;
  readonly #estimates: RareEstimate[] = [];
  /** Those that came before earlier ones, by seed. */
  readonly #early = new Map<string, RareEstimate>();
  #begun = 0;
  #isOver = false;

  constructor(prepared: PreparedRare, limits: Limits) {
    this.#prepared = prepared;
    this.#limits = limits;
  }

  /** Returns undefined when the search is over, and while it waits for the direct run. */
  next(): RareJob | undefined {
    const { source, question, seed } = this.#prepared;
    if (this.#begun === 0) {
      this.#begun++;
      return { source, question, seed };
    }
    if (this.#direct === undefined || this.#isOver || this.#begun > this.#limits.most) return undefined;
    const probes = this.#direct.peaks.map(({ level }) => level);
    return { source, question, seed: this.#seedOf(this.#begun++), probes };
  }

  take(answer: RareAnswer): void {
    if (answer.kind === "direct") {
      this.#direct = answer.run;
      this.#isOver = this.#isDecided();
      return;
    }
    this.#early.set(answer.seed, answer.estimate);
    for (
      let next = this.#early.get(this.#seedOf(this.#estimates.length + 1));
      next !== undefined && !this.#isOver;
    ) {
      this.#estimates.push(next);
      this.#isOver = this.#estimates.length === this.#limits.most || this.#isDecided();
      next = this.#early.get(this.#seedOf(this.#estimates.length + 1));
    }
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  result(): RareResult {
    const direct = this.#direct;
    const estimates = this.#estimates.length;
    if (direct === undefined) return { estimates, isPrecise: false };
    const { durationUs, hitsUs, peaks } = direct;
    const observed = {
      durationUs,
      hits: hitsUs.length,
      ...(hitsUs.length === 0 ? {} : { firstHitUs: hitsUs[0]! }),
      maxLevel: peaks[0]?.level ?? this.#prepared.plan.calm,
    };
    const inapplicable = this.#findViolatedAssumption(direct);
    const split = inapplicable === undefined ? this.#fromSplitting() : undefined;
    const counted = this.#fromDirectRun(direct);
    // A direct count needs no assumptions, so it is preferred whenever it is precise enough.
    const best =
      counted.isPrecise || split === undefined
        ? counted
        : this.#isConfirmed(split, direct)
          ? split
          : { ...counted, isUnconfirmed: true as const };
    return { ...best, ...(inapplicable === undefined ? {} : { inapplicable }), observed, estimates };
  }

  #seedOf(estimate: number): string {
    return `${this.#prepared.seed}.${estimate}`;
  }

  /**
   * A few noisy estimates pass the comparison with the direct run whether or not splitting applies. An imprecise result therefore
   * counts only if all requested estimates are done, and their means would pass the comparison even if they were exact.
   */
  #isConfirmed({ isPrecise }: Pick<RareResult, "isPrecise">, { durationUs, peaks }: DirectRun): boolean {
    if (isPrecise) return true;
    if (this.#estimates.length < this.#limits.most) return false;
    return peaks.every(({ count }, index) => {
      const { value } = this.#predictedRate(index);
      const { low, high } = poissonRate(count, durationUs, CHECK_CONFIDENCE);
      return low <= value && value <= high;
    });
  }

  /** Returns the excursions per second that splitting predicts for a probe level. */
  #predictedRate(probe: number): Estimate {
    const rates = this.#estimates.map(({ probes, excursions }) => probes[probe]! * excursions);
    return positiveMean(rates, CHECK_CONFIDENCE)!;
  }

  #isDecided(): boolean {
    const { isPrecise, inapplicable } = this.result();
    return isPrecise || inapplicable !== undefined;
  }

  #findViolatedAssumption({ durationUs, excursions, peaks }: DirectRun): string | undefined {
    const { change, scenario, plan } = this.#prepared;
    if (change !== undefined) return change;
    if (excursions < plan.effort)
      return excursions === 0
        ? `the level never rises above ${plan.calm}`
        : `the level seldom returns to ${plan.calm}: the system is overloaded, or --calm is below its usual level`;
    // Each estimate starts its branches from the first `effort` excursions of a run.
    const cycle = findSlowCycle(scenario, (durationUs * plan.effort) / excursions);
    if (cycle !== undefined) return `${cycle.description}, so the risk depends on the time`;
    if (this.#estimates.some(({ isStuck }) => isStuck))
      return `some branches neither reach the level nor return to ${plan.calm}`;
    if (this.#estimates.length < MIN_RARE_ESTIMATES) return undefined;
    for (const [index, { level, count }] of peaks.entries()) {
      const predicted = this.#predictedRate(index);
      const seen = poissonRate(count, durationUs, CHECK_CONFIDENCE);
      if (seen.low <= predicted.high && predicted.low <= seen.high) continue;
      const expected = Number(((predicted.value * durationUs) / 1e6).toPrecision(2));
      return `it predicts ${expected} excursions to level ${level} in ${formatDuration(durationUs)}, but a direct run has ${count}: the system probably depends on slowly changing state that the level does not measure`;
    }
    return undefined;
  }

  #fromDirectRun({ seed, hitsUs, durationUs, excursions }: DirectRun): Omit<RareResult, "estimates"> {
    const [reachedUs] = hitsUs;
    if (reachedUs === undefined) return { isPrecise: false };
    const { confidence, precision } = this.#limits;
    const path = { seed, reseeds: [], reachedUs };
    // A single hit may be a permanent collapse, and a scheduled change does not recur. Neither has a rate.
    if (hitsUs.length === 1 || this.#prepared.change !== undefined) return { isPrecise: false, path };
    const rate =
      hitsUs.length < MIN_HITS_FOR_GAPS
        ? poissonRate(hitsUs.length, durationUs, confidence)
        : rateFromGaps(hitsUs, durationUs, confidence);
    return {
      method: "direct",
      probability: shareInterval(hitsUs.length, excursions, confidence)!,
      everyS: meanTime(rate),
      isPrecise: halfWidth(rate) <= precision * rate.value,
      path,
    };
  }

  #fromSplitting(): Omit<RareResult, "estimates"> | undefined {
    if (this.#estimates.length < MIN_RARE_ESTIMATES) return undefined;
    const { confidence, precision } = this.#limits;
    // The search tends to stop while the rare large estimates are missing and the variance looks small. On an M/M/1 queue, a plain
    // 95% interval then covers the true value in only 92% of searches. Halving the error rate makes up for that.
    const meanOf = (valueOf: (one: RareEstimate) => number): Estimate | undefined =>
      positiveMean(this.#estimates.map(valueOf), (1 + confidence) / 2);
    const probability = meanOf((one) => one.probability);
    const rate = meanOf((one) => one.probability * one.excursions);
    const path = this.#estimates.find((one) => one.path !== undefined)?.path;
    if (probability === undefined || rate === undefined || path === undefined) return undefined;
    return {
      method: "splitting",
      probability: { ...probability, high: Math.min(1, probability.high) },
      everyS: meanTime(rate),
      isPrecise: halfWidth(rate) <= precision * rate.value,
      path,
    };
  }
}

/** Returns the mean of non-negative values with a t interval on the logarithmic scale, since splitting estimates are skewed to the right. */
function positiveMean(values: readonly number[], confidence: number): Estimate | undefined {
  const mean = meanInterval(createMoments(values), confidence);
  if (mean === undefined || mean.value === 0) return mean;
  const factor = exp(halfWidth(mean) / mean.value);
  return { value: mean.value, low: mean.value / factor, high: mean.value * factor };
}

/** Returns the rate per second of a Poisson process with its exact interval, as the limit of the binomial one. */
function poissonRate(count: number, durationUs: number, confidence: number): Estimate {
  const slots = 1_000 * count;
  const { value, low, high } = shareInterval(count, slots, confidence)!;
  const slotsPerS = (slots * 1e6) / durationUs;
  return { value: value * slotsPerS, low: low * slotsPerS, high: high * slotsPerS };
}

/** Returns the rate per second of a renewal process. The interval is narrow for periodic hits and wide for clustered ones. */
function rateFromGaps(hitsUs: readonly number[], durationUs: number, confidence: number): Estimate {
  // The time before the first hit and after the last one form one gap, so that hits confined to the start count as clustered.
  const gapsS = hitsUs.map(
    (atUs, index) => (atUs - (hitsUs[index - 1] ?? hitsUs.at(-1)! - durationUs)) / 1e6,
  );
  const gap = meanInterval(createMoments(gapsS), confidence)!;
  const error = halfWidth(gap) / gap.value;
  return { value: 1 / gap.value, low: (1 - error) / gap.value, high: (1 + error) / gap.value };
}

function meanTime({ value, low, high }: Estimate): NonNullable<RareResult["everyS"]> {
  return { value: 1 / value, low: 1 / high, ...(low > 0 ? { high: 1 / low } : {}) };
}
