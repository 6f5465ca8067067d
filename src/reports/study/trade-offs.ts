/** Selects and rates what the figure of a study shows: one row per candidate, and one panel per criterion. */
import { formatList } from "../../base/index.ts";
import {
  checksOf,
  isBinary,
  MIN_COMPARED_SEEDS,
  type CandidateResult,
  type RankedOutcome,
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

/** `best` includes the values within the noise of the best one. `unranked` means that the runs cannot be compared. */
export type Rating = "best" | "worse" | "missed" | "undecided" | "unranked";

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
  const shown = shownColumns(result);
  const panels = shown.map((at): Panel => {
    const column = columns[at]!;
    const { label, metric, isHigherBetter, limit } = column;
    const format = (value: number): string =>
      isBinary(column) ? `${100 * value}%` : formatMetric(metric!, value);
    const scoreOf = ({ long }: RankedOutcome): number => (isHigherBetter ? 1 : -1) * (long?.value ?? NaN);
    const challengers = candidates.flatMap(({ outcomes }) =>
      outcomes[at]!.versusBest?.isContradicted ? outcomes[at]! : [],
    );
    // The best of the normal runs need not be the best in long ones.
    const isComparable = (outcome: RankedOutcome): boolean =>
      result.seeds >= MIN_COMPARED_SEEDS && challengers.every((other) => scoreOf(other) <= scoreOf(outcome));
    return {
      scenario: plan.scenarios.length === 1 ? "" : plan.scenarios[column.scenario]!.name,
      label,
      axis: { isHigherBetter, limit: isBinary(column) ? undefined : limit, format },
      cells: candidates.map(({ outcomes }) => ({
        text: formatOutcome(column, outcomes[at]!)[0],
        rating: ratingOf(outcomes[at]!, isComparable(outcomes[at]!)),
        estimate: outcomes[at]!.estimate,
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

function ratingOf(
  { status = "met", versusBest, estimate, isLowerBound }: RankedOutcome,
  isComparable: boolean,
): Rating {
  if (status !== "met") return status === "missed" ? "missed" : "undecided";
  if (versusBest?.order === "worse") return "worse";
  const isKnown = Number.isFinite(estimate?.value) && !isLowerBound && versusBest?.order !== "unknown";
  return isKnown && isComparable ? "best" : "unranked";
}

/**
 * Returns the indexes of the columns to show: every requirement that some candidate does not meet, and for each metric
 * and candidate, the quality scenario in which it is furthest from the best. Every metric has at least one.
 */
function shownColumns({ columns, candidates }: StudyResult): number[] {
  const byMetric = Map.groupBy(columns.keys(), (at) => columns[at]!.metric ?? columns[at]!.label);
  return Array.from(byMetric.values(), (group) => {
    const telling = candidates.flatMap(({ outcomes }) => {
      const gapAt = (at: number): number => Math.abs(outcomes[at]!.versusBest!.difference?.value ?? Infinity);
      const worse = group.filter((at) => outcomes[at]!.versusBest?.order === "worse");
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
