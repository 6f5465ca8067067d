export * from "./boundary/boundary-command.ts";
export * from "./boundary/boundary-interval.ts";
export * from "./boundary/boundary-plan.ts";
export * from "./boundary/boundary-search.ts";
export * from "./boundary/boundary-table.ts";
export * from "./boundary/condition.ts";
export * from "./boundary/curve-interval.ts";
export * from "./boundary/range.ts";
export * from "./boundary/reversal.ts";
export { safeProbability } from "./boundary/safe-value.ts";
export * from "./boundary/trials.ts";
export * from "./cell.ts";
export * from "./cell-sweep.ts";
export * from "./cheapest.ts";
export * from "./cost.ts";
export * from "./design/factor.ts";
export * from "./design/read-values.ts";
export * from "./design/sample.ts";
export * from "./design/screening.ts";
export * from "./design/settle-factors.ts";
export * from "./design/sobol-sequence.ts";
export * from "./design/variance-indices.ts";
export * from "./experiment.ts";
export * from "./find-history.ts";
export type { Find } from "./fuzz/campaign.ts";
export { documentText } from "./fuzz/document-text.ts";
export * from "./fuzz/fuzz.ts";
export { knownFailure } from "./fuzz/known-failure.ts";
export { reduce, type Failure } from "./fuzz/reduce.ts";
export { TrialRunner } from "./fuzz/run-trial.ts";
export { PROGRESS } from "./fuzz/properties.ts";
export { RESERVED_BY_FUZZ, subjectOf, type DocumentData, type Subject } from "./fuzz/subject.ts";
export * from "./laboratory.ts";
export { COMES_BACK, readLoadQuestion, type LoadQuestion } from "./load-question.ts";
export { formatFailedRequests } from "./failed-requests.ts";
export {
  COUNTING_NOTE,
  formatBacklogWarning,
  formatConfirmation,
  formatContradiction,
  formatScope,
} from "./long-runs.ts";
export * from "./matrix-plan.ts";
export * from "./matrix.ts";
export * from "./paired-differences.ts";
export * from "./provenance.ts";
export * from "./quantile-sample.ts";
export * from "./rare/flux.ts";
export * from "./rare/rare-job.ts";
export * from "./rare/rare-search.ts";
export * from "./rare/watched-level.ts";
export * from "./remedies.ts";
export * from "./replication.ts";
export * from "./run-warnings.ts";
export { ShardRuns, type Shard } from "./shard.ts";
export * from "./sensitivity.ts";
export * from "./sensitivity-text.ts";
export * from "./statistics/batch-means.ts";
export { effectiveSamples } from "./statistics/effective-samples.ts";
export * from "./statistics/estimate.ts";
export * from "./statistics/mean.ts";
export * from "./statistics/quantile.ts";
export * from "./statistics/sample-mean.ts";
export * from "./statistics/share.ts";
export * from "./statistics/steady-mean.ts";
export * from "./statistics/warm-up.ts";
export * from "./steady-state.ts";
export {
  csvHeader,
  csvRows,
  quantitiesOf,
  sweepColumns,
  unitsOf,
  type SweepColumns,
} from "./sweep-columns.ts";
export * from "./sweep-question.ts";
export * from "./sweep-table.ts";
export * from "./sweep.ts";
export * from "./with-metrics.ts";
export * from "./explore/exploration.ts";
export { countOrders } from "./explore/orders.ts";
export { labelOfCheck } from "../scenario/index.ts";
