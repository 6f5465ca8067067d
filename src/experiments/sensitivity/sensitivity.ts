import { isCensored } from "../../scenario/index.ts";
import {
  addRow,
  observedValue,
  createCell,
  summarizeCell,
  type Cell,
  type MeanOfRuns,
} from "../sweep/cell.ts";
import { pointSettings, type Factor } from "../sampling/factor.ts";
import { latinHypercube, MAX_SOBOL_DIMENSIONS, sobolPoints } from "../sampling/sample.ts";
import {
  mainEffect,
  meanSpread,
  MIN_TRAJECTORIES,
  sampleBlock,
  screeningLevels,
  varianceIndices,
  type BlockResults,
  type VarianceIndices,
} from "../sampling/sensitivity-indices.ts";
import type { Experiment } from "../experiment.ts";
import { PointRuns } from "./point-runs.ts";
import type { Estimate } from "../statistics/estimate.ts";
import { difference } from "../statistics/confidence-intervals.ts";
import type { SweepJob, SweepRow } from "../sweep/sweep.ts";

export interface SensitivityPlan {
  readonly factors: readonly Factor[];
  readonly metrics: readonly string[];
  /**
   * Number of repetitions (Morris trajectories) of the screening step, which finds the factors (varied parameters) that
   * have no effect. Each repetition picks random values for all factors. It then varies one factor at a time, through
   * every value in the factor's list or up to four values across its range.
   */
  readonly trajectories: number;
  /**
   * Number of base points for the Sobol indices, or 0 to skip them. Each base point costs four runs per factor, plus
   * four.
   */
  readonly points: number;
  /** Number of runs, each with its own seed, that are averaged for each combination of parameter values. */
  readonly seeds: number;
  readonly confidence: number;
}

/** The effect of one factor on one metric. */
export interface Effect {
  /**
   * Whether the factor has an effect. `inconclusive` means that no effect was detected, but too many of the factor's
   * runs were excluded to rule one out.
   */
  readonly verdict: "detected" | "not-detected" | "inconclusive";
  /**
   * The largest difference between the metric's means at any two tested values of the factor, in the metric's unit.
   * Undefined if too few runs gave a value.
   */
  readonly size?: Estimate;
  /**
   * The direction in which the factor moves the metric, and the factor values that give the lowest and the highest
   * mean. Present only if varying this factor alone changed the metric's mean significantly.
   *
   * A `detected` effect can lack a trend, because the Sobol analysis also finds factors that act only in combination
   * with others.
   */
  readonly trend?: {
    readonly direction: "up" | "down" | "mixed";
    readonly lowestAt: string;
    readonly highestAt: string;
  };
  /**
   * For each tested value of the factor, the number of runs in the first (one-factor-at-a-time) phase, and how many of
   * them were excluded. A run is excluded if it stopped early, ended with too many requests in flight or gave no value.
   */
  readonly levels: readonly { readonly value: string; readonly runs: number; readonly excluded: number }[];
  /**
   * Whether the number of excluded runs depends significantly on this factor's value. A run is excluded from the
   * metric's mean if it gives no usable value, for example because it stopped early.
   */
  readonly decidesExclusion: boolean;
}

/** The effects of the factors on one metric. */
export interface MetricSensitivity extends Pick<MeanOfRuns, "missing" | "tooFew" | "coverage"> {
  /** Number of runs excluded because too many of their requests were in flight at the end. Absent if there are none. */
  readonly censored?: number;
  /** The effect of each factor. */
  readonly effects: readonly Effect[];
  /**
   * The Sobol indices: the fraction of the metric's variance that each factor explains. The `firstOrder` and `total`
   * arrays start with one entry for each important factor, in the order of `SensitivityResult.examined`. If screening
   * set some factors aside as unimportant, one more entry covers all of those together.
   */
  readonly variance?: VarianceIndices;
  /** The reason that the Sobol indices are inconclusive. */
  readonly inconclusive?: "excluded-runs" | "too-few-points" | "sampling-error";
}

export interface SensitivityResult {
  readonly runs: number;
  /** Number of runs that reached a limit before their end. They are excluded. */
  readonly stoppedEarly: number;
  /**
   * The factors that were important enough to be analyzed individually, as positions in `SensitivityPlan.factors`. The
   * remaining factors are analyzed together as one group.
   */
  readonly examined: readonly number[];
  readonly metrics: Readonly<Record<string, MetricSensitivity>>;
}

/** A factor is screened out if it changes every metric by less than this fraction of the largest effect. */
const NEGLIGIBLE = 0.05;
const MAX_EXAMINED = MAX_SOBOL_DIMENSIONS / 2;
/**
 * The maximum fraction of runs that may lack a usable value for a metric, for example because they stopped early. Sobol
 * indices describe the whole parameter space, so they need values almost everywhere.
 */
const MAX_EXCLUDED_FRACTION = 0.1;
const MIN_POINTS = 16;

/**
 * Finds which factors (varied parameters) change the mean of a metric, and which of them interact. It has two phases:
 *
 * 1. Morris screening changes one factor at a time, to find the factors with a negligible effect.
 * 2. A Sobol analysis computes the fraction of the metric's variance that each remaining factor explains.
 *
 * The second phase also varies the negligible factors, as one group, so the total variance still includes their
 * contribution. If that group explains a large fraction, screening has missed an important factor.
 *
 * Each independent sample in either phase has its own seeds, so the confidence intervals include the variation between
 * seeds.
 */
export class Sensitivity implements Experiment {
  readonly #plan: SensitivityPlan;
  /**
   * For each factor, the values to test. One screening pass (trajectory) tests all values of the first factor, then all
   * values of the second, and so on. `offset` is the position in that sequence at which this factor's values start.
   */
  readonly #levels: readonly { readonly values: readonly string[]; readonly offset: number }[];
  readonly #screening: PointRuns;
  readonly #totals: Cell;
  /**
   * For each metric, the number of runs that were excluded because too many of their requests were still in flight at
   * the end.
   */
  readonly #censored = new Map<string, number>();
  /**
   * The factors that the Sobol analysis examines individually, as positions in `SensitivityPlan.factors`. The remaining
   * factors are analyzed together as one group. Undefined until the first phase, which varies one factor at a time, has
   * identified the important ones.
   */
  #examined: readonly number[] | undefined;
  #sobolRuns: PointRuns | undefined;

  constructor(plan: SensitivityPlan) {
    this.#plan = plan;
    const { factors, trajectories, seeds, metrics } = plan;
    let pointsPerBlock = 0;
    this.#levels = factors.map(screeningLevels).map((values) => {
      pointsPerBlock += values.length;
      return { values, offset: pointsPerBlock - values.length };
    });
    const bases = latinHypercube(factors.length, trajectories).map((point) => pointSettings(factors, point));
    const pointsOf = (trajectory: number): SweepJob["set"][] =>
      factors.flatMap(({ path }, index) =>
        this.#levels[index]!.values.map((value) => bases[trajectory]!.with(index, [path, value])),
      );
    this.#screening = new PointRuns(
      { blocks: trajectories, pointsPerBlock, replicates: 1, seeds, firstSeed: 1, pointsOf },
      metrics,
    );
    this.#totals = createCell(metrics.map((name) => ({ kind: "metric", name })));
  }

  get progress(): Experiment["progress"] {
    const { factors, points, seeds } = this.#plan;
    const planned =
      factors.length < 2 ? 0 : 4 * points * seeds * (Math.min(factors.length, MAX_EXAMINED) + 1);
    const second = this.#examined === undefined ? planned : (this.#sobolRuns?.count ?? 0);
    return { runs: this.#totals.runs, expected: this.#screening.count + second };
  }

  next(): SweepJob[] {
    if (this.#screening.isComplete && this.#examined === undefined) {
      this.#examined = this.#selectFactors();
      this.#sobolRuns = this.#planVariance();
    }
    return (this.#sobolRuns ?? this.#screening).next(this.#totals.runs);
  }

  take(rows: readonly SweepRow[]): void {
    for (const row of rows) {
      addRow(this.#totals, row);
      for (const name of this.#plan.metrics) {
        if (isCensored(row.coverage?.[name]) && observedValue(row, { kind: "metric", name }) !== null)
          this.#censored.set(name, (this.#censored.get(name) ?? 0) + 1);
      }
    }
    (this.#sobolRuns ?? this.#screening).take(rows);
  }

  result(): SensitivityResult {
    const { runs, stoppedEarly, metrics } = summarizeCell(this.#totals, this.#plan.confidence);
    const examined = this.#examined ?? [];
    const entries = Object.entries(metrics).map(
      ([metric, { missing, tooFew, coverage }]): [string, MetricSensitivity] => {
        const screened = this.#effectsOn(metric);
        const sobol = this.#varianceOf(metric, screened);
        const effects = screened.map((effect, factor): Effect => {
          const total = sobol.variance?.total[examined.indexOf(factor)];
          return total !== undefined && total.low > 0 ? { ...effect, verdict: "detected" } : effect;
        });
        const censored = this.#censored.get(metric);
        return [
          metric,
          {
            missing,
            ...(censored !== undefined && { censored }),
            ...(tooFew && { tooFew }),
            ...(coverage && { coverage }),
            effects,
            ...sobol,
          },
        ];
      },
    );
    return { runs, stoppedEarly, examined, metrics: Object.fromEntries(entries) };
  }

  /**
   * Extracts one factor's columns from the screening results. Each row of `results` lists the results for all tested
   * values of factor 0, then those of factor 1, and so on. For example, with four values per factor, factor 1 gets
   * columns 4 to 7 of every row.
   */
  #trajectoriesOf(factor: number, results: readonly (readonly number[])[]): number[][] {
    const { values, offset } = this.#levels[factor]!;
    return results.map((trajectory) => trajectory.slice(offset, offset + values.length));
  }

  #effectsOn(metric: string): Effect[] {
    const { factors, confidence, seeds } = this.#plan;
    const [means, excluded] = [this.#screening.meansOf(metric), this.#screening.excludedOf(metric)];
    return this.#levels.map(({ values }, factor) => {
      const effect = mainEffect(this.#trajectoriesOf(factor, means), confidence, factors.length);
      const exclusions = this.#trajectoriesOf(factor, excluded);
      const levels = values.map((value, level) => ({
        value,
        runs: exclusions.length * seeds,
        excluded: exclusions.reduce((sum, trajectory) => sum + trajectory[level]!, 0),
      }));
      const decidesExclusion =
        levels.some((level) => level.excluded > 0) &&
        (mainEffect(exclusions, confidence, factors.length)?.size.low ?? 0) > 0;
      if (effect === undefined) return { verdict: "inconclusive", levels, decidesExclusion };
      const { size, direction, lowest, highest } = effect;
      if (direction !== "none") {
        const trend = { direction, lowestAt: values[lowest]!, highestAt: values[highest]! };
        return { verdict: "detected", size, trend, levels, decidesExclusion };
      }
      const isSparse = levels.some(
        (level) => level.runs - level.excluded < Math.max(MIN_TRAJECTORIES, level.runs / 2),
      );
      return {
        verdict: decidesExclusion || isSparse ? "inconclusive" : "not-detected",
        size,
        levels,
        decidesExclusion,
      };
    });
  }

  #hasTooManyExcluded(metric: string, runs: PointRuns): boolean {
    const excluded = runs.excludedOf(metric).flat();
    const count = excluded.reduce((sum, one) => sum + one, 0);
    return count > MAX_EXCLUDED_FRACTION * excluded.length * this.#plan.seeds;
  }

  /** Returns the factors that screening cannot rule out for at least one metric. */
  #selectFactors(): readonly number[] {
    const { factors, metrics, points } = this.#plan;
    if (points === 0 || factors.length < 2) return [];
    const weights = factors.map(() => 0);
    for (const metric of metrics) {
      if (this.#hasTooManyExcluded(metric, this.#screening)) continue;
      const means = this.#screening.meansOf(metric);
      const largest = Math.max(...this.#effectsOn(metric).map(({ size }) => size?.low ?? 0));
      for (const factor of factors.keys()) {
        const spread = meanSpread(this.#trajectoriesOf(factor, means));
        if (spread > 0) weights[factor] = Math.max(weights[factor]!, spread / Math.max(largest, spread));
      }
    }
    const selected = Array.from(weights.keys())
      .filter((factor) => weights[factor]! >= NEGLIGIBLE)
      .sort((a, b) => weights[b]! - weights[a]! || a - b)
      .slice(0, MAX_EXAMINED)
      .sort((a, b) => a - b);
    // The factors that are not selected are still analyzed, together as one group, which costs as many runs as one
    // selected factor. So if only one factor is left over, select it too.
    return selected.length === factors.length - 1 ? Array.from(factors.keys()) : selected;
  }

  /**
   * The groups of factors for which Sobol indices are computed, as lists of factor indexes. Each factor that screening
   * selected is a group by itself. The remaining factors, if any, form one last group.
   */
  get #groups(): (readonly number[])[] {
    const examined = this.#examined ?? [];
    const others = Array.from(this.#plan.factors.keys()).filter((factor) => !examined.includes(factor));
    return [...examined.map((factor) => [factor]), ...(others.length === 0 ? [] : [others])];
  }

  #planVariance(): PointRuns | undefined {
    const { factors, points, seeds, metrics, trajectories } = this.#plan;
    if (this.#examined!.length === 0) return undefined;
    const groups = this.#groups;
    const bases = basePoints(2 * factors.length, points);
    const pointsOf = (block: number): SweepJob["set"][] => {
      const base = bases[block]!;
      const [a, b] = [base.slice(0, factors.length), base.slice(factors.length)];
      return sampleBlock(a, b, groups).map((point) => pointSettings(factors, point));
    };
    const firstSeed = trajectories * seeds + 1;
    return new PointRuns(
      { blocks: points, pointsPerBlock: 2 * groups.length + 2, replicates: 2, seeds, firstSeed, pointsOf },
      metrics,
    );
  }

  #varianceOf(
    metric: string,
    effects: readonly Effect[],
  ): Pick<MetricSensitivity, "variance" | "inconclusive"> {
    const { factors, points, seeds, confidence } = this.#plan;
    if (points === 0 || factors.length < 2) return {};
    if (this.#hasTooManyExcluded(metric, this.#sobolRuns ?? this.#screening))
      return { inconclusive: "excluded-runs" };
    if (this.#sobolRuns === undefined) return {};
    const all = this.#sobolRuns
      .meansOf(metric)
      .map((means): BlockResults => [
        means.filter((_, at) => at % 2 === 0),
        means.filter((_, at) => at % 2 === 1),
      ]);
    const blocks = all.filter((block) => !block.flat().some(Number.isNaN));
    if (blocks.length < (1 - MAX_EXCLUDED_FRACTION) * all.length) return { inconclusive: "excluded-runs" };
    if (blocks.length < MIN_POINTS) return { inconclusive: "too-few-points" };
    // No factor changed this metric in any run, so there is no variance to decompose.
    if (blocks.flat().every((results) => results.every((value) => difference(value, results[0]!) === 0)))
      return {};
    const detected = this.#groups.map((group) =>
      group.some((factor) => effects[factor]!.verdict === "detected"),
    );
    const indices = varianceIndices(blocks, detected, confidence);
    // `indices.noise` is the standard deviation of a mean of `seeds` runs. Convert it to the standard deviation of a
    // single run.
    const variance = { ...indices, noise: indices.noise * Math.sqrt(seeds) };
    return variance.isResolved ? { variance } : { variance, inconclusive: "sampling-error" };
  }
}

/**
 * Returns points of the unit cube: a segment of the Sobol sequence if it has enough dimensions, or else a Latin
 * hypercube.
 */
function basePoints(dimensions: number, points: number): readonly number[][] {
  if (dimensions > MAX_SOBOL_DIMENSIONS) return latinHypercube(dimensions, points);
  // The first points of the Sobol sequence lie in a corner, so skip them and start at a power of two.
  let first = 1;
  while (first < points) first *= 2;
  return sobolPoints(dimensions, points, first);
}
