/** Derives a study's matrix, Pareto front, sensitivity points and trade-off points from its runs. */
import { isDeepEqual, mean, sum } from "../../base/index.ts";
import { isCostMetric, worstVerdict, type Verdict } from "../../scenario/index.ts";
import type { SampleMean } from "../statistics/sample-mean.ts";
import { checkVerdictsOf } from "./checks.ts";
import { isBinary, magnitudeOf, type Criterion } from "./criteria.ts";
import type { StudyRun } from "./jobs.ts";
import {
  compareOutcomes,
  elasticityOf,
  isNoWorse,
  MIN_EFFECT,
  outcomeOf,
  perComparison,
  type Comparison,
  type Outcome,
} from "./outcomes.ts";
import type { Perturbation, StudyCandidate, StudyPlan } from "./plan.ts";

/** The runs of one cell, and of both values of each of its perturbations, by seed. */
export interface CellRuns {
  readonly runs: StudyRun[];
  /** The runs that test whether the results hold in the long term. */
  readonly longRuns: StudyRun[];
  /** Whether the study stopped before some of those runs. */
  readonly awaitsLongRuns?: boolean;
  readonly perturbed: readonly (readonly [low: StudyRun[], high: StudyRun[]])[];
}

/** A criterion of one quality scenario. */
export interface StudyColumn extends Criterion {
  /** The index of the quality scenario. */
  readonly scenario: number;
}

export interface StudyResult {
  readonly plan: StudyPlan;
  /** Every configuration ran with the seeds 1 to `seeds`. */
  readonly seeds: number;
  readonly confidence: number;
  readonly columns: readonly StudyColumn[];
  readonly candidates: readonly CandidateResult[];
  /** The design decisions, and then the settings under `sensitivity`, each with its significant effects. */
  readonly points: readonly SensitivityPoint[];
}

export interface CandidateResult extends StudyCandidate {
  /** Whether it meets every requirement. */
  readonly verdict: Verdict;
  /** The runs, by quality scenario and then by seed. */
  readonly runs: readonly (readonly StudyRun[])[];
  /** By quality scenario, the requests that it serves in full, as a fraction of the most that any candidate does. */
  readonly served: readonly number[];
  /** One for each column. */
  readonly outcomes: readonly RankedOutcome[];
  /** The candidates that are better in some criterion and no worse in any. It is empty on the Pareto front. */
  readonly dominatedBy: readonly string[];
}

export interface RankedOutcome extends Outcome {
  /** The comparison with the candidate that has the best mean. Undefined for that candidate itself. */
  readonly versusBest?: (Comparison & { readonly name: string }) | undefined;
}

/** A change of a design, with the criteria that it affects. It is a trade-off point if it improves some and harms others. */
export type SensitivityPoint = {
  /** The index of the candidate. */
  readonly candidate: number;
  readonly effects: readonly CriterionEffect[];
} &
  /** `isUndecided` is set if the runs cannot tell how the setting affects some criterion. */
  (
    | {
        readonly kind: "setting";
        readonly setting: string;
        readonly isUndecided: boolean;
        /** The result of each criterion at each of the setting's two values, whether or not they differ significantly. */
        readonly results: readonly {
          readonly column: number;
          readonly value: string;
          readonly outcome: Outcome;
        }[];
      }
    /** The step from the candidate with the index `reference`. `settings` are those in which the two differ. */
    | { readonly kind: "decision"; readonly reference: number; readonly settings: readonly string[] }
  );

export interface CriterionEffect {
  readonly column: number;
  readonly isBetter: boolean;
  readonly before: Outcome;
  readonly after: Outcome;
  /** For a setting, its values before and after. */
  readonly values?: Perturbation["values"];
  readonly elasticity?: SampleMean | undefined;
}

/** @param cells - The runs by candidate and quality scenario. Each configuration has `seeds` runs, at least one. */
export function analyzeStudy(
  plan: StudyPlan,
  cells: readonly (readonly CellRuns[])[],
  confidence: number,
): StudyResult {
  const places = plan.scenarios.flatMap(({ criteria }, scenario) =>
    criteria.map((criterion, index) => ({ column: { ...criterion, scenario }, index })),
  );
  const columns = places.map(({ column }) => column);
  const outcomeAt = (at: number, runs: readonly StudyRun[], longRuns: readonly StudyRun[] = []): Outcome =>
    outcomeOf(columns[at]!, { runs, longRuns }, places[at]!.index, confidence);
  const matrix = cells.map((row) =>
    columns.map(({ scenario, isLongTerm }, at): Outcome => {
      const { runs, longRuns, awaitsLongRuns } = row[scenario]!;
      const outcome = outcomeAt(at, runs, longRuns);
      return awaitsLongRuns === true && isLongTerm === true && outcome.status === "met"
        ? { ...outcome, status: "unknown", isClose: false, reason: "its long runs have not finished" }
        : outcome;
    }),
  );
  // Correct for the comparisons in a row or a column, whichever has more, so that all of them use one confidence level.
  const level = perComparison(confidence, Math.max(columns.length, matrix.length - 1));
  const verdicts = matrix.map((row) => worstVerdict(row.map(({ status }) => VERDICTS[status ?? "met"])));
  const best = columns.map((column, at) =>
    bestOf(
      column,
      matrix.map((row) => row[at]!),
      verdicts,
    ),
  );
  const checks = cells.map((row) => row.map(({ runs }) => checkVerdictsOf(runs)));
  const effectOf = (at: number, before: Outcome, after: Outcome): CriterionEffect[] => {
    const { order, difference } = compareOutcomes(columns[at]!, before, after, level);
    const isSmall =
      difference !== undefined &&
      Math.abs(difference.value) < MIN_EFFECT * magnitudeOf(columns[at]!, before.estimate!.value);
    return (order === "better" || order === "worse") && !isSmall
      ? [{ column: at, isBetter: order === "better", before, after }]
      : [];
  };
  // Longer runs can reverse the comparison with such a candidate.
  const isUnsettled = matrix.map(
    (outcomes) =>
      outcomes.every(({ status }) => status !== "missed") &&
      outcomes.some(({ transient }) => transient !== undefined),
  );
  const isFallingBehind = cells.map((row) => row.map(({ runs }) => fallsBehind(runs)));
  // A slow design has more requests in flight at the end, which matters less in a long run.
  const isSteady = plan.scenarios.map((_, at) =>
    cells.every((row) =>
      row[at]!.longRuns.some((run) => run.hasIncident !== true && run.isUnfinished !== true),
    ),
  );
  const served = cells.map((row) =>
    row.map(({ runs, longRuns }, at) => servedRateOf(isSteady[at]! ? longRuns : runs)),
  );
  const dominates = (one: number, other: number): boolean =>
    areComparable(plan, one, other) &&
    !isUnsettled[one]! &&
    !isUnsettled[other]! &&
    // A design that falls further and further behind is not better than one that keeps up.
    isFallingBehind[one]!.every((own, scenario) => !own || isFallingBehind[other]![scenario]!) &&
    // Nor is one that looks fast, cheap or consistent because it does less work.
    served[one]!.every((rate, scenario) => rate >= (1 - MIN_EFFECT) * served[other]![scenario]!) &&
    checks[other]!.every((own, scenario) =>
      Array.from(own).every(
        ([name, verdict]) =>
          verdict !== "valid" || (checks[one]![scenario]!.get(name) ?? verdict) === verdict,
      ),
    ) &&
    columns.every((column, at) => isNoWorse(column, matrix[other]![at]!, matrix[one]![at]!, confidence)) &&
    columns.some((_, at) => effectOf(at, matrix[other]![at]!, matrix[one]![at]!)[0]?.isBetter === true);
  const candidates = plan.candidates.map((candidate, index): CandidateResult => ({
    ...candidate,
    verdict: verdicts[index]!,
    runs: cells[index]!.map(({ runs }) => runs),
    served: served[index]!.map((rate, scenario) => {
      const most = Math.max(...served.map((row) => row[scenario]!));
      return most === 0 ? 1 : rate / most;
    }),
    outcomes: matrix[index]!.map((outcome, at) => ({
      ...outcome,
      versusBest:
        best[at] === undefined || best[at] === index
          ? undefined
          : {
              name: plan.candidates[best[at]]!.name,
              ...compareOutcomes(columns[at]!, matrix[best[at]]![at]!, outcome, level),
            },
    })),
    dominatedBy: plan.candidates.flatMap(({ name }, other) =>
      other !== index && dominates(other, index) ? name : [],
    ),
  }));
  const decisions = plan.candidates.slice(1).map((_, earlier): SensitivityPoint => {
    const candidate = earlier + 1;
    const { reference, settings } = nearestEarlier(plan.candidates, candidate);
    const effects = columns.flatMap((__, at) =>
      effectOf(at, matrix[reference]![at]!, matrix[candidate]![at]!),
    );
    return { kind: "decision", candidate, reference, settings, effects };
  });
  const settings = plan.cells.flatMap((row, candidate) =>
    Array.from(
      new Set(row.flatMap(({ perturbations }) => perturbations.map(({ setting }) => setting))),
      (setting): SensitivityPoint => {
        const changes = columns.flatMap((column, at) => {
          const { perturbations } = row[column.scenario]!;
          const index = perturbations.findIndex((one) => one.setting === setting);
          if (index < 0) return [];
          const [low, high] = cells[candidate]![column.scenario]!.perturbed[index]!;
          return {
            column,
            at,
            before: outcomeAt(at, low),
            after: outcomeAt(at, high),
            ...perturbations[index]!,
          };
        });
        // A cost that the runs leave open has no elasticity either.
        const settled = changes.filter(
          ({ column, at }) =>
            !isCostMetric(column.metric ?? "") || matrix[candidate]![at]!.status !== "unknown",
        );
        return {
          kind: "setting",
          candidate,
          setting,
          results: changes.flatMap(({ at, before, after, values }) =>
            [before, after].map((outcome, side) => ({ column: at, value: values[side]!, outcome })),
          ),
          isUndecided:
            settled.length < changes.length ||
            changes.some(
              ({ column, before, after }) =>
                before.estimate?.value === Infinity ||
                compareOutcomes(column, before, after, level).order === "unknown",
            ),
          effects: settled.flatMap(({ column, at, before, after, values, relativeStep }) =>
            effectOf(at, before, after).map((effect) => ({
              ...effect,
              values,
              elasticity: isBinary(column)
                ? undefined
                : elasticityOf(before, after, relativeStep, confidence),
            })),
          ),
        };
      },
    ),
  );
  const seeds = cells[0]![0]!.runs.length;
  return { plan, seeds, confidence, columns, candidates, points: [...decisions, ...settings] };
}

/** Returns whether a backlog that no requirement limits keeps growing in all runs of a cell. */
export function fallsBehind(runs: readonly StudyRun[]): boolean {
  return runs.every(({ growingBacklog }) => growingBacklog !== undefined);
}

/** Returns whether two candidates differ in their designs, and have runs of the same length. */
function areComparable({ candidates, scenarios }: StudyPlan, one: number, other: number): boolean {
  const [a, b] = [candidates[one]!, candidates[other]!];
  const isSame = (a.isAsWritten && b.isAsWritten) || isDeepEqual(a.changes, b.changes);
  return (
    !isSame &&
    scenarios.every(({ variants }) => {
      const own = variants.filter((variant) => [a, b].some(({ name }) => variant.candidates.includes(name)));
      return own.every(({ untilUs }) => untilUs === own[0]!.untilUs);
    })
  );
}

/** Returns the requests per run and unit of time that succeeded without a degraded response or a lost message. */
function servedRateOf(runs: readonly StudyRun[]): number {
  const rates = runs.map(({ requests, degraded = 0, untilUs }) => {
    const { completed = 0, failed = 0, losses = [] } = requests ?? {};
    return Math.max(0, completed - failed - degraded - sum(losses.map(({ count }) => count))) / untilUs;
  });
  return mean(rates);
}

const VERDICTS = { met: "valid", missed: "invalid", borderline: "unknown", unknown: "unknown" } as const;

/** Returns the index of the outcome with the best mean, if any mean is known. A tie goes to a candidate that meets every requirement. */
function bestOf(
  { isHigherBetter, isBand }: Criterion,
  outcomes: readonly Outcome[],
  verdicts: readonly Verdict[],
): number | undefined {
  if (isBand === true) return undefined;
  const sign = isHigherBetter ? 1 : -1;
  const [best] = outcomes
    .flatMap(({ estimate, isLowerBound, range, long }, index) =>
      estimate === undefined || isLowerBound || range !== undefined
        ? []
        : { index, value: estimate.value, longValue: long?.value ?? estimate.value },
    )
    .sort(
      (a, b) =>
        sign * (b.value - a.value) ||
        sign * (b.longValue - a.longValue) ||
        Number(verdicts[b.index] === "valid") - Number(verdicts[a.index] === "valid"),
    );
  return best?.index;
}

/** Returns the earlier candidate that differs in the fewest settings, so that an effect has as few causes as possible. */
function nearestEarlier(candidates: readonly StudyCandidate[], index: number) {
  const own = new Map(candidates[index]!.changes);
  return candidates
    .slice(0, index)
    .map(({ changes }, reference) => {
      const other = new Map(changes);
      const names = new Set([...own.keys(), ...other.keys()]);
      return { reference, settings: Array.from(names).filter((name) => own.get(name) !== other.get(name)) };
    })
    .reduce((nearest, one) => (one.settings.length < nearest.settings.length ? one : nearest));
}
