import {
  observedValue,
  type CellSummary,
  type SweepColumns,
  type SweepRow,
  type TooFew,
} from "../../../experiments/index.ts";
import type { Coverage } from "../../../metrics/index.ts";

/** A column of results: a metric, or the share of runs in which a check or a claim holds. */
export type Measure = SweepColumns["results"][number];

/** A measure of one combination; without `value` where its runs gave none, without an interval where one run did. */
export interface Told {
  readonly value?: number;
  readonly low?: number;
  readonly high?: number;
  /** Runs that it is made of; the others have no number, or cannot decide. */
  readonly runs?: number;
  readonly tooFew?: TooFew;
  readonly coverage?: Coverage;
  /** Runs that reached their end but gave no value for a metric. */
  readonly missing?: number;
  /** Only if all runs gave the same value: the largest plausible fraction of runs that would give another one. */
  readonly maxDifferingFraction?: number;
}

const GROUPS = { metric: "metrics", check: "checks", claim: "claims" } as const;

export function tellCell(summary: CellSummary, { kind, name }: Measure): Told {
  return summary[GROUPS[kind]][name] ?? {};
}

/** Whether some runs of the combination have no number: its mean is silent about them. */
export function isPartial(summary: CellSummary, measure: Measure): boolean {
  const { value, runs = 0 } = tellCell(summary, measure);
  return value !== undefined && runs < summary.runs;
}

/** How bad the runs of a combination are: first how many have no number, as in `worstFirst`, then their mean. */
function badnessOf(summary: CellSummary, measure: Measure): readonly [without: number, mean: number] {
  const { value, runs = 0, tooFew } = tellCell(summary, measure);
  if (summary.runs === 0 || tooFew !== undefined) return [-1, 0];
  const sign = isMoreBetter(measure) ? -1 : 1;
  return [measure.kind === "metric" ? 1 - runs / summary.runs : 0, sign * (value ?? -Infinity)];
}

/** The index of the worst combination. */
export function worstCell(summaries: readonly CellSummary[], measure: Measure): number {
  const badness = summaries.map((summary) => badnessOf(summary, measure));
  return badness.reduce(
    (worst, [without, mean], index) =>
      without > badness[worst]![0] || (without === badness[worst]![0] && mean > badness[worst]![1])
        ? index
        : worst,
    0,
  );
}

/** Metrics of which more is better. */
const MORE_IS_BETTER =
  /^(goodput|availability|recovered|fresh-reads|hit-ratio|cache-hits|requests-served|messages-processed|network-delivered|error-budget|(operations|reads|writes|cas)(-ok)?)( of | from | to | number |$)/;

export function isMoreBetter({ kind, name }: Measure): boolean {
  return kind !== "metric" || MORE_IS_BETTER.test(name);
}

/** The worst run first. A run without a number had the worst of ends: no leader, no answer. */
export function worstFirst(rows: readonly SweepRow[], measure: Measure): SweepRow[] {
  const sign = isMoreBetter(measure) ? 1 : -1;
  const badness = (row: SweepRow): number => {
    const value = observedValue(row, measure);
    return value === null ? -Infinity : sign * value;
  };
  return rows.toSorted((a, b) => compare(badness(a), badness(b)) || a.index - b.index);
}

/** Fewer runs say nothing about the worst tenth of them. */
const LEAST_FOR_TENTH = 10;

/** The number that at most one complete run in ten is worse than; undefined where few runs or the measure cannot tell. */
export function worstTenth(all: readonly SweepRow[], measure: Measure): number | undefined {
  const rows = all.filter(({ budget }) => budget === undefined);
  if (measure.kind !== "metric" || rows.length < LEAST_FOR_TENTH) return undefined;
  const row = worstFirst(rows, measure)[Math.floor(rows.length / 10)]!;
  return observedValue(row, measure) ?? undefined;
}

function compare(a: number, b: number): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
