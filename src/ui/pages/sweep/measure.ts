import {
  observedValue,
  type CellSummary,
  type SweepColumns,
  type SweepRow,
  type TooFew,
} from "../../../experiments/index.ts";
import type { Coverage } from "../../../metrics/index.ts";

/** A result column: a metric, or the fraction of runs in which a check or claim holds. */
export type Measure = SweepColumns["results"][number];

/**
 * Estimate of a measure for one parameter combination. `value` is absent if no run produced a value. `low` and `high`
 * are absent if only one run did.
 */
export interface CellEstimate {
  readonly value?: number;
  readonly low?: number;
  readonly high?: number;
  /** Number of runs in the estimate. The other runs had no value or were inconclusive. */
  readonly runs?: number;
  readonly tooFew?: TooFew;
  readonly coverage?: Coverage;
  /** Number of runs that finished but produced no value for the metric. */
  readonly missing?: number;
  /**
   * Upper confidence bound on the fraction of runs that would produce a different value. Set only if all runs produced
   * the same value.
   */
  readonly maxDifferingFraction?: number;
}

const GROUPS = { metric: "metrics", check: "checks", claim: "claims" } as const;

export function getCellEstimate(summary: CellSummary, { kind, name }: Measure): CellEstimate {
  return summary[GROUPS[kind]][name] ?? {};
}

/** Returns whether the mean omits some runs because they produced no value. */
export function isPartial(summary: CellSummary, measure: Measure): boolean {
  const { value, runs = 0 } = getCellEstimate(summary, measure);
  return value !== undefined && runs < summary.runs;
}

/**
 * Returns a sort key for finding the worst combination. Combinations are compared first by the fraction of runs without
 * a value, which ranks worst (see `worstFirst`), and then by their mean.
 */
function badnessOf(summary: CellSummary, measure: Measure): readonly [without: number, mean: number] {
  const { value, runs = 0, tooFew } = getCellEstimate(summary, measure);
  if (summary.runs === 0 || tooFew !== undefined) return [-1, 0];
  const sign = isMoreBetter(measure) ? -1 : 1;
  return [measure.kind === "metric" ? 1 - runs / summary.runs : 0, sign * (value ?? -Infinity)];
}

/** Returns the index of the worst combination. */
export function worstCell(summaries: readonly CellSummary[], measure: Measure): number {
  const badness = summaries.map((summary) => badnessOf(summary, measure));
  return badness.reduce(
    (worst, [missingFraction, mean], index) =>
      missingFraction > badness[worst]![0] ||
      (missingFraction === badness[worst]![0] && mean > badness[worst]![1])
        ? index
        : worst,
    0,
  );
}

/** Metrics for which higher values are better. */
const MORE_IS_BETTER =
  /^(goodput|throughput|availability|recovered|fresh-reads|hit-ratio|cache-hits|requests-served|messages-processed|network-delivered|error-budget|(operations|reads|writes|cas)(-ok)?)( of | from | to | number |$)/;

export function isMoreBetter({ kind, name }: Measure): boolean {
  return kind !== "metric" || MORE_IS_BETTER.test(name);
}

/**
 * Sorts runs from worst to best. A missing value ranks worst, since it means, for example, that no leader was elected
 * or no response arrived.
 */
export function worstFirst(rows: readonly SweepRow[], measure: Measure): SweepRow[] {
  const sign = isMoreBetter(measure) ? 1 : -1;
  const badness = (row: SweepRow): number => {
    const value = observedValue(row, measure);
    return value === null ? -Infinity : sign * value;
  };
  return rows.toSorted((a, b) => compare(badness(a), badness(b)) || a.index - b.index);
}

/** Minimum number of runs needed to estimate the worst decile. */
const MIN_RUNS_FOR_DECILE = 10;

/**
 * Returns the boundary of the worst decile: at most 10% of the finished runs have a worse value. Returns undefined if
 * there are too few runs or the measure is not a metric.
 */
export function worstDecile(all: readonly SweepRow[], measure: Measure): number | undefined {
  const rows = all.filter(({ exceededLimit }) => exceededLimit === undefined);
  if (measure.kind !== "metric" || rows.length < MIN_RUNS_FOR_DECILE) return undefined;
  const row = worstFirst(rows, measure)[Math.floor(rows.length / 10)]!;
  return observedValue(row, measure) ?? undefined;
}

function compare(a: number, b: number): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
