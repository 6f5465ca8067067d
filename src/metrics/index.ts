export {
  ResponseCountSeries,
  BURN_ALERTS,
  BurnRateMonitor,
  findAlertFirings,
  priorRateOf,
  type PriorRate,
  strictestSlo,
  type ResponseCounts,
  type Firing,
} from "./burn-rate.ts";
export {
  DEADLINE_ADVICE,
  formatCensoring,
  formatTooFew,
  formatCoverage,
  isCensored,
  MAX_NORMAL_IN_FLIGHT,
  MIN_OVERDUE_US,
  type Coverage,
} from "./coverage.ts";
export { sumCounts, type OperationCounts } from "./operation-counts.ts";
export {
  KEEP_SENDING,
  LATER_FAULT,
  OWN_OBJECTIVE,
  describeEarlierOutage,
  formatRecovery,
  isMuchLonger,
  TOO_MANY_FAULTS,
  WITHOUT_REPETITIONS,
  type EarlierOutage,
  type Recovery,
} from "./recovery/recovery.ts";
export { findEarlierOutage, findMainOutage } from "./recovery/outage-spans.ts";
export { isAliased, observedAtUs, withSamplingBound } from "./recovery/sampling.ts";
export {
  adviseEnding,
  analyzeRecovery,
  countRequests,
  findAbnormalSignals,
  blockedByOutage,
  findSignalNormalAt,
  describeOnset,
  describeHealthyPeriod,
  findFirstTestUs,
  findSilence,
  inconclusive,
  normalSince,
  truncate,
  withCaveat,
} from "./recovery/analyze.ts";
export {
  endOfEarlierBacklog,
  findDrainingBurst,
  findFillingCache,
  findGrowingBacklog,
  findGrowingInFlight,
  findLargeBacklog,
  hasBusyQueue,
  MIN_LAG_US,
  MIN_REPORTED_BACKLOG,
  MIN_REPORTED_WAIT_US,
  formatSystem,
  findStandingBacklog,
  hasResidualBacklog,
  isSynchronous,
} from "./recovery/backlogs.ts";
export { FAILURE_NOISE, hasFailures, withBusyPeriod } from "./recovery/busy-periods.ts";
export { allRequestsOf, formatOwner } from "./recovery/evidence.ts";
export type {
  ClientGroupEvidence,
  FaultInterval,
  LastingEffects,
  Outage,
  RecoveryEvidence,
  SystemEvidence,
} from "./recovery/evidence.ts";
export {
  awaitsRepair,
  findIncidents,
  mergeOverlapping,
  timeRecoveries,
  type Incident,
  type TimedRecovery,
} from "./recovery/incidents.ts";
export { findLongTails, hasSlowOutliers, isBaselineCensored } from "./recovery/long-tail.ts";
export { estimateOmission } from "./coordinated-omission.ts";
export { REQUEST_BIN_US, type RequestLog, type RequestSeries } from "./request-log.ts";
export {
  mergeSeries,
  inFlightAt,
  inFlightStarts,
  sumBins,
  truncateSeries,
  type RequestTotals,
} from "./request-queries.ts";
export { isSuccess, RunMetrics, type TallyScope, type Tally } from "./run-metrics.ts";
export {
  countInFlight,
  describeImpact,
  isIdleBetween,
  endOfRetries,
  findHarm,
  findLowBaseline,
  findStragglers,
  hasHangingRequest,
  hasUnclassifiedSlowRequests,
  lastCompletionUs,
  latencyError,
  oldestStartUs,
  typicalMaxDurationUs,
} from "./recovery/requests.ts";
export { findNormalLatencies, mayHaveSlowSeries, withoutSeriesTested } from "./recovery/slow-series.ts";
export { AFTERMATH_US, formatSpan, isClearlyFewer } from "./recovery/trend.ts";
export { withWarmUp, type ClientLoadPlan } from "./warm-up.ts";
