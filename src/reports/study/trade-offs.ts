/** Selects and rates what the figure of a study shows: one row per candidate, and one panel per criterion. */
import { formatList } from "../../base/index.ts";
import {
  checksOf,
  compareOutcomes,
  isBinary,
  isNoWorse,
  MIN_COMPARED_SEEDS,
  perComparison,
  type CandidateResult,
  type Outcome,
  type SampleMean,
  type StudyResult,
} from "../../experiments/index.ts";
import { formatMetric } from "../../session/index.ts";
import { formatOutcome } from "./cell-text.ts";

export interface TradeOffs {
  /** Candidates that meet the requirements come first. Consecutive rows can have the same `group`. */
  readonly rows: readonly { readonly name: string; readonly group: string }[];
  readonly panels: readonly Panel[];
  readonly caption: string;
}

export interface Panel {
  /** The quality scenario. It is empty if the study has only one. */
  readonly scenario: string;
  readonly label: string;
  /** Undefined for a panel of words, such as consistency models. */
  readonly axis?: {
    readonly isHigherBetter: boolean;
    readonly limit: number | undefined;
    readonly format: (value: number) => string;
  };
  /** One for each row. */
  readonly cells: readonly Cell[];
}

export interface Cell {
  readonly text: string;
  readonly rating: Rating;
  readonly estimate?: SampleMean | undefined;
}

/**
 * `best` includes the values within the noise and within 5% of the best one. `unranked` means that the runs cannot tell.
 * `idle` is a good value of a candidate that serves few requests.
 */
export type Rating = "best" | "worse" | "missed" | "undecided" | "unranked" | "idle";

const VERDICTS = {
  valid: "Meets every requirement",
  unknown: "Not shown to meet every requirement",
  invalid: "Misses a requirement",
};

export function tradeOffsOf(result: StudyResult): TradeOffs {
  const { plan, columns } = result;
  const rankOf = ({ verdict, dominatedBy, runs }: CandidateResult): number =>
    4 * Object.keys(VERDICTS).indexOf(verdict) +
    2 * Number(dominatedBy.length > 0) +
    Number(checksOf(runs.flat()).isConsistent === false);
  const sorted = result.candidates.toSorted((a, b) => rankOf(a) - rankOf(b));
  const candidates = Array.from(Map.groupBy(sorted, (one) => groupOf(result, one)).values()).flat();
  const ratings = columns.map((_, at) => ratingsOf(result, at));
  const shown = shownColumns(result, ratings);
  const panels = shown.map((at): Panel => {
    const column = columns[at]!;
    const { label, metric, isHigherBetter, limit } = column;
    const format = (value: number): string =>
      isBinary(column) ? `${100 * value}%` : formatMetric(metric!, value);
    return {
      scenario: plan.scenarios.length === 1 ? "" : plan.scenarios[column.scenario]!.name,
      label,
      axis: { isHigherBetter, limit: isBinary(column) ? undefined : limit, format },
      cells: candidates.map((one) => ({
        text: formatOutcome(column, one.outcomes[at]!)[0],
        rating: ratings[at]!.get(one)!,
        estimate: one.outcomes[at]!.estimate,
      })),
    };
  });
  const checks = checkPanels(result, candidates);
  return {
    rows: candidates.map((one) => ({
      name: one.name === plan.decision ? `${one.name} (chosen)` : one.name,
      group: groupOf(result, one),
    })),
    panels: [...checks, ...panels],
    caption: [
      "Bars are means with confidence intervals.",
      contendersOf(result).length < candidates.length &&
        "The best is chosen from the candidates that miss no requirement.",
      shown.some((at) =>
        candidates.some(
          (one) => ratings[at]!.get(one) === "unranked" && one.outcomes[at]!.long !== undefined,
        ),
      ) && "Ranks also depend on longer runs, whose values are in the matrix.",
      panels.some(({ axis }) => axis?.limit !== undefined) && "Dashed lines are required limits.",
      panels.some(({ label }) => /\bcost\b(?!-per)/.test(label)) && "Costs are per month.",
      checks.some(({ cells }) => cells.some(({ text }) => text.includes(" +"))) &&
        "+N stands for N more names.",
      shown.length < columns.length &&
        `${shown.length} of ${columns.length} criteria are shown: for each metric, the scenarios in which a candidate is furthest from the best.`,
    ]
      .filter(Boolean)
      .join(" "),
  };
}

function groupOf({ columns, seeds }: StudyResult, { verdict, dominatedBy }: CandidateResult): string {
  const dominators = formatList(dominatedBy);
  if (columns.some(({ isRequired }) => isRequired))
    return VERDICTS[verdict] + (dominatedBy.length === 0 ? "" : `; dominated by ${dominators}`);
  if (dominatedBy.length > 0) return `Dominated by ${dominators}`;
  return seeds < MIN_COMPARED_SEEDS ? "Too few runs to compare" : "On the Pareto front";
}

/** Returns the candidates that miss no requirement. Without a choice among those, all show what the choice gives up. */
function contendersOf({ candidates }: StudyResult): readonly CandidateResult[] {
  const acceptable = candidates.filter(({ verdict }) => verdict !== "invalid");
  return acceptable.length > 1 ? acceptable : candidates;
}

/** Rates every candidate in one column against the best of the contenders. */
function ratingsOf(result: StudyResult, at: number): Map<CandidateResult, Rating> {
  const { candidates, columns, seeds } = result;
  const column = columns[at]!;
  const confidence = perComparison(result.confidence, candidates.length - 1);
  const scoreOf = (value = NaN): number => (column.isHigherBetter ? value : -value);
  const isKnown = ({ estimate, isLowerBound }: Outcome): boolean =>
    Number.isFinite(estimate?.value) && !isLowerBound;
  const rivals = contendersOf(result)
    .map(({ outcomes }) => outcomes[at]!)
    .filter(isKnown);
  const [best] = rivals.toSorted(
    (a, b) =>
      scoreOf(b.estimate!.value) - scoreOf(a.estimate!.value) ||
      scoreOf(b.long?.value) - scoreOf(a.long?.value) ||
      0,
  );
  // The best of the normal runs need not be the best in long ones.
  const challengers = rivals.filter((one) => compareOutcomes(column, best!, one, confidence).isContradicted);
  const ratingOf = ({ outcomes, verdict, served }: CandidateResult): Rating => {
    const outcome = outcomes[at]!;
    const { status = "met" } = outcome;
    if (status !== "met") return status === "missed" ? "missed" : "undecided";
    if (best === undefined || seeds < MIN_COMPARED_SEEDS) return "unranked";
    if (compareOutcomes(column, best, outcome, confidence).order === "worse") return "worse";
    // A design that fails most requests is cheap, and has no stale reads.
    const isIdle = verdict === "invalid" && served[column.scenario]! < 0.5;
    const isBest =
      isKnown(outcome) &&
      (outcome === best || isNoWorse(column, best, outcome, confidence)) &&
      challengers.every(({ long }) => scoreOf(long!.value) <= scoreOf(outcome.long?.value));
    return isIdle ? "idle" : isBest ? "best" : "unranked";
  };
  return new Map(candidates.map((one) => [one, ratingOf(one)]));
}

/**
 * Returns the indexes of the columns to show: every requirement that some candidate does not meet, and for each metric
 * and candidate, the quality scenario in which it is furthest from the best. Every metric has at least one.
 */
function shownColumns(
  { columns, candidates }: StudyResult,
  ratings: readonly ReadonlyMap<CandidateResult, Rating>[],
): number[] {
  const byMetric = Map.groupBy(columns.keys(), (at) => columns[at]!.metric ?? columns[at]!.label);
  return Array.from(byMetric.values(), (group) => {
    const telling = candidates.flatMap((one) => {
      const { outcomes } = one;
      const gapAt = (at: number): number => Math.abs(outcomes[at]!.versusBest!.difference?.value ?? Infinity);
      const significant = group.filter((at) => outcomes[at]!.versusBest?.order === "worse");
      // Otherwise, the figure would suggest that the candidate is as good as the best in every scenario.
      const doubtful = group.filter(
        (at) => outcomes[at]!.versusBest?.order === "noise" && ratings[at]!.get(one) === "unranked",
      );
      const worse = significant.length > 0 ? significant : doubtful;
      const widest = Math.max(...worse.map(gapAt));
      return [
        ...group.filter((at) => (outcomes[at]!.status ?? "met") !== "met"),
        worse.findLast((at) => gapAt(at) === widest) ?? [],
      ].flat();
    });
    return telling.length === 0 ? group.slice(0, 1) : Array.from(new Set(telling));
  })
    .flat()
    .sort((a, b) => a - b);
}

/** Returns the panels of the scenario's `checks`, which count toward dominance although they are not criteria. */
function checkPanels({ plan }: StudyResult, candidates: readonly CandidateResult[]): Panel[] {
  const checks = candidates.map(({ runs }) => checksOf(runs.flat()));
  const scenario = plan.scenarios.length === 1 ? "" : "all scenarios";
  const abbreviate = ([first, ...others]: readonly string[]): string =>
    others.length === 0 ? first! : `${first!} +${others.length}`;
  const models = checks.map(({ consistency = "not checked", isConsistent }): Cell => {
    const isKnown = isConsistent !== undefined && !/^(?:unknown|at least)/.test(consistency);
    return {
      text: abbreviate(consistency.split(", ")),
      rating: isKnown ? (isConsistent ? "best" : "worse") : "unranked",
    };
  });
  const violations = checks.map(({ violated }): Cell =>
    violated.length === 0
      ? { text: "none", rating: "best" }
      : { text: abbreviate(violated), rating: "worse" },
  );
  return [
    ...(checks.some(({ consistency }) => consistency !== undefined)
      ? [{ scenario, label: "strongest consistency that held", cells: models }]
      : []),
    ...(checks.some(({ violated }) => violated.length > 0)
      ? [{ scenario, label: "violated checks", cells: violations }]
      : []),
  ];
}
