export * from "./threshold/threshold-plan.ts";
export * from "./threshold/threshold-interval.ts";
export * from "./threshold/threshold-search.ts";
export * from "./threshold/threshold-table.ts";
export * from "./threshold/capacity-search.ts";
export * from "./threshold/condition.ts";
export * from "./threshold/logistic-curve.ts";
export * from "./threshold/range.ts";
export * from "./threshold/trials.ts";
export { safeProbability } from "./threshold/safe-value.ts";
export * from "./sweep/cell.ts";
export * from "./sweep/cell-sweep.ts";
export * from "./sweep/figure-sweep.ts";
export * from "./optimize/optimize.ts";
export * from "./optimize/plan-optimization.ts";
export * from "./sampling/factor.ts";
export * from "./sampling/sample.ts";
export * from "./sampling/sensitivity-indices.ts";
export { applicableSearches } from "./applicable.ts";
export * from "./counterfactuals/analysis.ts";
export { alsoWithout, type Candidate } from "./counterfactuals/candidates.ts";
export {
  addedHarms,
  harmOf,
  harmsOf,
  MIN_EFFECT,
  partsOf,
  type HarmEffect,
} from "./counterfactuals/evidence.ts";
export * from "./experiment.ts";
export * from "./runner/jobs.ts";
export * from "./runner/run-experiment.ts";
export * from "./find-history/find-history.ts";
export type { FuzzFinding } from "./fuzz/campaign.ts";
export {
  formatScenarioYaml,
  RESERVED_BY_FUZZ,
  fuzzTargetOf,
  type RawScenario,
  type FuzzTarget,
} from "./fuzz/fuzz-target.ts";
export * from "./fuzz/fuzz.ts";
export * from "./fuzz/shrink-failure.ts";
export { TrialRunner } from "./fuzz/run-trial.ts";
export * from "./experiment-worker.ts";
export { RECOVERED_CONDITION, planLoadSearch, type LoadSearchPlan } from "./load-search.ts";
export { addRequests, formatFailedRequests, formatLosses } from "./failed-requests.ts";
export {
  COUNTING_NOTE,
  formatBacklogWarning,
  formatConfirmation,
  formatContradiction,
  formatScope,
} from "./long-runs.ts";
export * from "./study/analyze.ts";
export { checksOf, describeWeakTest, type CellChecks } from "./study/checks.ts";
export { MAX_STUDY_SEEDS } from "../scenario/index.ts";
export { isBinary } from "./study/criteria.ts";
export type { Observation } from "./study/jobs.ts";
export {
  compareOutcomes,
  isNoWorse,
  MIN_COMPARED_SEEDS,
  perComparison,
  type Outcome,
} from "./study/outcomes.ts";
export { cellSettingsOf, decisionSettingsOf, planStudy, type StudyPlan } from "./study/plan.ts";
export { Study } from "./study/study.ts";
export * from "./sweep/provenance.ts";
export * from "./sweep/plan-sweep.ts";
export * from "./rare-event/flux.ts";
export * from "./rare-event/format-rare.ts";
export * from "./rare-event/rare-job.ts";
export * from "./rare-event/rare-search.ts";
export * from "./rare-event/watched-gauge.ts";
export * from "./mitigations/comparison.ts";
export * from "./mitigations/format.ts";
export type { MitigationOutput } from "./mitigations/jobs.ts";
export type { VariantJob } from "./variants.ts";
export * from "./sweep/replication.ts";
export * from "./sweep/run-warnings.ts";
export { ShardRuns, type Shard } from "./sweep/shard.ts";
export * from "./sensitivity/sensitivity.ts";
export * from "./sensitivity/format-sensitivity.ts";
export * from "./statistics/steady-mean.ts";
export * from "./statistics/estimate.ts";
export * from "./statistics/confidence-intervals.ts";
export * from "./statistics/sample-mean.ts";
export * from "./steady-state/steady-state.ts";
export * from "./sweep/sweep-table.ts";
export * from "./sweep/prepare-sweep.ts";
export * from "./sweep/sweep.ts";
export * from "./model-check/model-checker.ts";
export * from "./model-check/check-model.ts";
export * from "./model-check/format-model-check.ts";
export type { CounterexampleStep } from "./model-check/counterexample.ts";
export { labelOfCheck } from "../scenario/index.ts";
export { paretoFront, type TradeOffPoint } from "./statistics/pareto-front.ts";
export * from "./scale/scales.ts";
export * from "./scale/scaled-run.ts";
export * from "./scale/scaled-threshold.ts";
export { AssumptionRanking, type RankedAssumptions } from "./assumptions/ranking.ts";
export { assumptionJobs } from "./runner/jobs.ts";
export { finalRequestsOf, judgeFinalSlo, lateOf } from "./operations/final-slo.ts";
export type { GrowthPlan, LoadBounds, LoadLimits, ResourceLimit } from "./operations/growth.ts";
export type { IsolatedFailure, FailureStudy, Responses } from "./operations/runbook.ts";
export type { Symptom } from "./operations/symptoms.ts";
export type { SloJob, SloRun } from "./operations/slo.ts";
