import { toPercent, groupDigits } from "../../base/index.ts";
import { DEADLINE_ADVICE, formatCoverage } from "../../scenario/index.ts";
import type { Factor } from "../sampling/factor.ts";
import type { Effect, MetricSensitivity, SensitivityResult } from "./sensitivity.ts";
import type { Estimate } from "../statistics/estimate.ts";

/** One line of the ranking that the CLI and the web app show for a metric. */
export interface RankedFactor {
  readonly name: string;
  readonly effect: Effect;
  /**
   * How much this parameter changes the metric: the largest difference between the metric's means at two tested values
   * of the parameter. Absent if no difference is significant.
   */
  readonly size?: Estimate;
  /** The direction of a detected effect, or the reason that there is none. */
  readonly finding: string;
  /**
   * The first-order and total Sobol indices. Absent if the factor was screened out and so has no indices of its own.
   */
  readonly firstOrder?: Estimate;
  readonly total?: Estimate;
}

const DIRECTIONS = { up: "up", down: "down", mixed: "not monotonic" } as const;

/**
 * Ranks the factors for one metric: detected effects by size, then inconclusive ones, then the rest.
 *
 * @param format - Formats a value of the metric with its unit.
 */
export function rankFactors(
  factors: readonly Factor[],
  { examined, metrics }: SensitivityResult,
  metric: string,
  format: (value: number) => string,
): RankedFactor[] {
  const { effects, variance } = metrics[metric]!;
  const rank = ({ effect, size }: RankedFactor): number =>
    size?.value ?? { detected: 0, inconclusive: -1, "not-detected": -2 }[effect.verdict];
  return effects
    .map((effect, index): RankedFactor => {
      const factor = factors[index]!;
      const [firstOrder, total] = [variance?.firstOrder, variance?.total].map(
        (all) => all?.[examined.indexOf(index)],
      );
      return {
        name: factor.path,
        effect,
        finding: findingOf(factor, effect, format),
        ...(effect.trend && effect.size && { size: effect.size }),
        ...(firstOrder && total && { firstOrder, total }),
      };
    })
    .sort((a, b) => rank(b) - rank(a));
}

function findingOf({ kind }: Factor, effect: Effect, format: (value: number) => string): string {
  const { verdict, size, trend, levels } = effect;
  if (trend !== undefined) {
    const extremes = `lowest at ${trend.lowestAt}, highest at ${trend.highestAt}`;
    const finding = kind === "list" ? extremes : `${DIRECTIONS[trend.direction]}: ${extremes}`;
    // Warn if runs were excluded, because those are often the extreme ones.
    const partial = levels.filter(({ excluded }) => excluded > 0).map(({ value }) => value);
    return partial.length === 0
      ? finding
      : `${finding}, among the runs that gave a value; the runs left out at ${partial.join(", ")} could change the size and direction of the effect`;
  }
  if (verdict === "detected") return "detected by its Sobol index only; it may act through other settings";
  const runs = levels.reduce((sum, level) => sum + level.runs - level.excluded, 0);
  if (verdict === "inconclusive")
    return levels.some(({ excluded }) => excluded > 0)
      ? "inconclusive: too many of its runs gave no value, were censored or stopped early"
      : `inconclusive: too few runs (${groupDigits(runs)}) varied this setting`;
  // For a range, say that only a few values were tested, because the metric can have a peak or a dip between them.
  const tested = kind === "list" ? "" : ` at the ${levels.length} values tested`;
  return `not detected in ${groupDigits(runs)} runs${size!.high > 0 ? `; on average at most ${format(size!.high)}${tested}` : ""}`;
}

const INCONCLUSIVE: Readonly<Record<NonNullable<MetricSensitivity["inconclusive"]>, string>> = {
  "excluded-runs":
    "they require almost every run to produce a value. Narrow the ranges, or choose a metric that has a value in every run",
  "too-few-points": "too few samples were run",
  "sampling-error":
    "the variance that the settings cause cannot be distinguished from sampling error, so the estimates assume that undetected settings have no effect. Use more samples, more seeds or longer runs",
};

/** Describes the limitations of the results for one metric: excluded runs, noise and violated assumptions. */
export function sensitivityNotes(
  factors: readonly Factor[],
  { runs, stoppedEarly, examined, metrics }: SensitivityResult,
  metric: string,
  format: (value: number) => string,
): string[] {
  const { effects, variance, inconclusive, missing, censored, tooFew, coverage } = metrics[metric]!;
  const notes: string[] = [];
  if (stoppedEarly > 0)
    notes.push(
      `${groupDigits(stoppedEarly)} of ${groupDigits(runs)} runs stopped early and are left out. Raise run.limits, or reduce the load.`,
    );
  if (missing > 0)
    notes.push(`${groupDigits(missing)} of ${groupDigits(runs)} runs gave no value and are left out.`);
  if (censored !== undefined)
    notes.push(
      `${groupDigits(censored)} of ${groupDigits(runs)} runs are censored and left out: too many of their requests were still in flight at the end. ${DEADLINE_ADVICE}, or increase run.until if the system keeps up.`,
    );
  for (const [index, { decidesExclusion, levels }] of effects.entries()) {
    if (!decidesExclusion) continue;
    const counts = levels.map(
      (level) => `${groupDigits(level.excluded)} of ${groupDigits(level.runs)} at ${level.value}`,
    );
    notes.push(`${factors[index]!.path} decides which runs are left out: ${counts.join(", ")}.`);
  }
  if (formatCoverage(coverage) !== "") notes.push(`Over all runs, the metric ${formatCoverage(coverage)}.`);
  if (tooFew !== undefined)
    notes.push(
      `This percentile is underestimated: it needs ${groupDigits(tooFew.required)} successful requests per run, and the runs average ${groupDigits(Math.round(tooFew.operations))}.`,
    );
  if (inconclusive !== undefined)
    notes.push(`The shares of the variance are inconclusive: ${INCONCLUSIVE[inconclusive]}.`);
  const others = variance?.total[examined.length];
  if (others !== undefined) {
    const names = factors.filter((_, index) => !examined.includes(index)).map(({ path }) => path);
    const percent = `${toPercent(others.low, 0, Math.floor)} to ${toPercent(others.high, 0, Math.ceil)}%`;
    notes.push(
      `Screened out and varied as one group: ${names.join(", ")}. Together they explain ${percent} of the variance.`,
    );
  }
  if (variance !== undefined && variance.noise > 0)
    notes.push(
      `The standard deviation between seeds is ${format(variance.noise)}. The shares exclude that variance.`,
    );
  return notes;
}

/** Returns the significant interactions of two factors, largest first. */
export function detectedPairs(
  factors: readonly Factor[],
  { examined, metrics }: SensitivityResult,
  metric: string,
): { readonly name: string; readonly index: Estimate }[] {
  const nameOf = (group: number): string => factors[examined[group] ?? -1]?.path ?? "screened-out settings";
  return (metrics[metric]!.variance?.pairs ?? [])
    .filter(({ index }) => index.low > 0)
    .map(({ one, other, index }) => ({ name: `${nameOf(one)} × ${nameOf(other)}`, index }))
    .sort((a, b) => b.index.value - a.index.value);
}
