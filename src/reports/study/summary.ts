/** The result of a study as `lightcone study --json` prints it, and as the library returns it. */
import {
  checksOf,
  type CellChecks,
  type Outcome,
  type SampleMean,
  type StudyResult,
} from "../../experiments/index.ts";
import type { Verdict } from "../../scenario/index.ts";
import type { PointFinding, StudyFindings } from "./findings.ts";

export interface StudySummary {
  readonly title: string;
  /** Whether the chosen candidates meet every requirement or, if none is chosen, whether any candidate does. */
  readonly verdict: Verdict;
  readonly headline: string;
  readonly confidence: number;
  readonly candidates: readonly {
    readonly name: string;
    /** Whether it meets every requirement. */
    readonly verdict: Verdict;
    /** Empty on the Pareto front. */
    readonly dominatedBy: readonly string[];
    readonly scenarios: readonly CellSummary[];
  }[];
  readonly tradeOffPoints: readonly PointSummary[];
  readonly sensitivityPoints: readonly PointSummary[];
  readonly risks: readonly { readonly candidate: string; readonly text: string; readonly seed: string }[];
  readonly notes: readonly string[];
}

/** One candidate in one quality scenario. */
interface CellSummary extends CellChecks {
  readonly name: string;
  /** The settings that reproduce its runs, in the order in which they apply. */
  readonly set: readonly (readonly [path: string, value: string])[];
  /** By seed, starting at 1. */
  readonly fingerprints: readonly string[];
  readonly criteria: readonly CriterionSummary[];
}

/** Values are in the metric's unit. A criterion without a metric has the value 1 in a run that meets it, and else 0. */
interface CriterionSummary extends Pick<Outcome, "status" | "isLowerBound" | "range" | "reason" | "long"> {
  readonly label: string;
  readonly metric?: string | undefined;
  /** The mean and its confidence interval. Undefined if it is unknown or unbounded. */
  readonly estimate?: SampleMean | undefined;
  readonly isUnbounded: boolean;
  /** By seed. Null if the run has no finite value. */
  readonly values: readonly (number | null)[];
  /** The comparison with the candidate that has the best mean. */
  readonly versusBest?: StudyResult["candidates"][number]["outcomes"][number]["versusBest"];
}

interface PointSummary {
  readonly title: string;
  readonly effects: readonly Pick<PointFinding["effects"][number], "text" | "isBetter" | "elasticity">[];
}

export function summarizeStudy(result: StudyResult, findings: StudyFindings): StudySummary {
  const { plan, columns, confidence } = result;
  const summarizePoint = ({ title, effects }: PointFinding): PointSummary => ({
    title,
    effects: effects.map(({ text, isBetter, elasticity }) => ({ text, isBetter, elasticity })),
  });
  return {
    title: plan.title,
    verdict: findings.verdict,
    headline: findings.headline,
    confidence,
    candidates: result.candidates.map(({ name, verdict, dominatedBy, runs, outcomes }, candidate) => ({
      name,
      verdict,
      dominatedBy,
      scenarios: plan.scenarios.map((scenario, index) => ({
        name: scenario.name,
        set: plan.cells[candidate]![index]!.set,
        fingerprints: runs[index]!.map(({ fingerprint }) => fingerprint),
        ...checksOf(runs[index]!),
        criteria: columns.flatMap(({ label, metric, scenario: own }, at): CriterionSummary[] => {
          if (own !== index) return [];
          const { status, estimate, isLowerBound, range, reason, observations, versusBest, long } =
            outcomes[at]!;
          const isUnbounded = estimate?.value === Infinity;
          const values = observations.map(({ value }) => (Number.isFinite(value) ? value : null));
          return [
            {
              label,
              metric,
              status,
              estimate: isUnbounded ? undefined : estimate,
              isUnbounded,
              isLowerBound,
              range,
              reason,
              values,
              versusBest,
              long,
            },
          ];
        }),
      })),
    })),
    tradeOffPoints: findings.tradeOffPoints.map(summarizePoint),
    sensitivityPoints: findings.sensitivityPoints.map(summarizePoint),
    risks: findings.risks.map(({ candidate, text, run }) => ({
      candidate: plan.candidates[candidate]!.name,
      text,
      seed: run.seed,
    })),
    notes: findings.notes,
  };
}
