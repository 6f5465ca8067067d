export {
  findExceededLimit,
  getHeapLimit,
  HEAP_LIMIT,
  LIMIT_CHECK_INTERVAL,
  LIVELOCK_LIMIT,
  nextWorkCheck,
  setHeapLimit,
} from "./run/limits.ts";
export {
  appendFault,
  appendFaults,
  faultLocations,
  moveFault,
  setFaultDisabled,
  removeFault,
  replaceFault,
} from "./edit/edit-faults.ts";
export { type CheckResult, historyModelOf, isSelfCheck } from "./evaluate/checks.ts";
export { convergingCopies, copiesOf, copiesWith, type Copy } from "./evaluate/copies.ts";
export { describeChecks } from "./schema/describe-checks.ts";
export { hasOtherSettings, isDeclaredVariant, toSettingTexts } from "./claims/validate-claims.ts";
export { checksReferencedBy, type Claim, type ClaimResult } from "./claims/claim.ts";
export { boundedBelow } from "./claims/evaluate-claim.ts";
export { toClaimUnits } from "./claims/evaluators.ts";
export type { Measurement, Objective } from "./metrics/objective-value.ts";
export { MAX_STUDY_SEEDS } from "./schema/study-schema.ts";
export { locatePath } from "./parse/input-errors.ts";
export { columnsOf, type Column } from "./run/columns.ts";
export { compile, hasInstantFsync } from "./compile/compile.ts";
export { countingOnly } from "./compile/recording.ts";
export { advanceToVerdict, type EarlyVerdict } from "./metrics/recovery/early-verdict.ts";
export { divergeUs, sharedPrefixUs } from "./run/diverge.ts";
export { HEALED_FAULTS } from "./schema/fault-schema.ts";
export { ENGINE } from "./engine.ts";
export { parseStateCondition, type StateCondition } from "./validate/state-condition.ts";
export { LINK_FAULTS, MESSAGE_FAULTS, toOperation } from "./compile/fault-plan.ts";
export { parseSettingValue } from "./settings/setting-value.ts";
export { formatFlowYaml } from "./edit/flow-text.ts";
export { dataOf, editData } from "./edit/edit-data.ts";
export { addNode, resetNodePositions, setNodePosition, removeNode } from "./edit/edit-cluster.ts";
export { scenarioJsonSchema, serializeScenarioSchema } from "./schema/editor-schema.ts";
export { forwardedUpdates } from "./evaluate/forwarded-updates.ts";
export { scenarioReference } from "./schema/reference.ts";
export { findKeyEvent, type RunPosition } from "./evaluate/key-events.ts";
export {
  countOperations,
  describeStop,
  isDone,
  evaluateRun,
  type EvaluateOptions,
} from "./evaluate/evaluate-run.ts";
export {
  BAD_REQUESTS,
  BLOCKED_CLIENTS,
  DELAYED_REQUESTS,
  FAILED_REQUESTS,
  measureImpact,
  type Harm,
  type Impact,
  type MeasuredRun,
  type Yardstick,
} from "./evaluate/impact.ts";
export { faultMessagePairs } from "./run/fault-coverage.ts";
export { callTotalsOf, type EdgeTotals, type EndpointTotals } from "./metrics/call-totals.ts";
export type { Unit } from "./metrics/metric.ts";
export { isClauseKeyword } from "./metrics/metric-request.ts";
export { knownMetric, metricNames } from "./metrics/metric-names.ts";
export {
  argumentsToClauses,
  isBooleanMetric,
  isCostMetric,
  isFractionMetric,
  isPercentMetric,
  maxOfMetric,
  metricNameOf,
  unitOfMetric,
} from "./metrics/metric-request.ts";
export { callPolicy, DEFAULT_POLICY, policyPresets, retryBackoffUs, type CallPolicy } from "../rpc/index.ts";
export { RandomStreams, type RandomStream } from "../kernel/index.ts";
export { RAISE_LIMITS_ADVICE } from "./metrics/recovery/extra-run.ts";
export { headlineWithSpan, type Diagnosis } from "./metrics/recovery/diagnosis/diagnosis.ts";
export { laterRequests } from "./metrics/recovery/follow-up.ts";
export {
  drainingBurst,
  endOfBaseline,
  fillingCache,
  growingBacklog,
  growingInFlight,
  hasLoadEnded,
  largeBacklog,
  pendingReaction,
  recoveryEvidence,
  runningCountdown,
  sampledSystems,
  spentReserve,
  unfinishedChange,
} from "./metrics/recovery/recovery-evidence.ts";
export { disturbancesOf, sparePeriodsOf } from "./metrics/recovery/disturbances.ts";
export { loadPlansOf } from "./metrics/recovery/load-plan.ts";
export { allMetrics, findMetric } from "./metrics/registry.ts";
export { firstAlertUs, measureSlos, MONTH_US, type GroupSlo } from "./metrics/slo-metrics.ts";
export { skippedFaultReasons } from "./metrics/skipped-faults.ts";
export {
  firstSkippedEntry,
  findSkippedFaults,
  type SkippedFaultEntry,
  type SkippedFault,
} from "./evaluate/skipped-faults.ts";
export { migrateSetting } from "./migrate/migrate.ts";
export { migrateGaugeName } from "./migrate/v1-names.ts";
export { defaultAt } from "./schema/json-schema.ts";
export { findParam } from "./migrate/v1-params.ts";
export { scenarioFromData } from "./parse/parse-data.ts";
export { migrateSource, parseScenario, type ParseOptions } from "./parse/parse-scenario.ts";
export { varyScenario } from "./parse/vary-scenario.ts";
export { formatPath, parsePath, startsWith, valueAtPath, withValueAt } from "./parse/source-location.ts";
export { hasFailures } from "./topology/systems.ts";
export { planFailures, withoutFailures } from "./compile/failures.ts";
export { plannedFaults, type TimelineFault } from "./compile/plan.ts";
export {
  createRun,
  createRunWithFaults,
  extendRun,
  singleRunRecording,
  WALL_TIME,
  type Advance,
  type AdvanceLimits,
  type Run,
  type RunOptions,
  type RunResult,
  InternalError,
  formatSettingFlags,
} from "./run/run.ts";
export { splitClauses, validateClauses } from "./expressions/tokens.ts";
export { allFaultsOf, ruleTargetsOf, toFault } from "./compile/fault-plan.ts";
export { parseError, parseExpression } from "./expressions/parse-expression.ts";
export { nearestMetric } from "./parse/suggestions.ts";
export { errorInFlag, type TextDiagnostic } from "./parse/diagnostic.ts";
export { requestLog } from "./metrics/request-log.ts";
export { sumBins } from "../metrics/index.ts";
export { delayClaim, isDelayed, isOpenEnded, limitsCount } from "./claims/delay-claim.ts";
export {
  DEADLINE_ADVICE,
  formatCensoring,
  formatTooFew,
  formatCoverage,
  isCensored,
  type Coverage,
  type Recovery,
  type ClientLoadPlan,
} from "../metrics/index.ts";
export { HEALTHY_AVAILABILITY, loadOverTime, type LoadOverTime } from "./metrics/recovery/load-over-time.ts";
export { isSystem, Topology } from "./warnings/topology.ts";
export { worstVerdict, type Param, type Scenario, type Verdict } from "./scenario.ts";
export {
  declaredAt,
  dereference,
  keysAt,
  knownPaths,
  schemasAt,
  type JsonSchema,
} from "./schema/schema-walk.ts";
export { standaloneText } from "./edit/yaml-edit.ts";
export { programServesClients } from "./validate/program.ts";
export {
  findIgnoredParts,
  findSettingConflicts,
  withoutOverridden,
  type LaterSettings,
} from "./settings/setting-conflicts.ts";
export { parseQuantity, settingQuantities, type SettingQuantity } from "./settings/setting-unit.ts";
export { findParamPath, settablePaths, type SettingText } from "./settings/settings.ts";
export { clientsOfStores, keyNames, withKeyNames } from "./evaluate/store-histories.ts";
export { calledReplicas, historyMismatchOf } from "./topology/stores.ts";
export { hasNoStore } from "./topology/reachability.ts";
export { clientGroupsOf, initialReplicasOf, isController, sparesOf, systemsOf } from "./topology/systems.ts";
export { storeCapabilities } from "./topology/store-capabilities.ts";
export { checkDeterminism, type DeterminismReport } from "./run/check-determinism.ts";
export {
  describeShortRun,
  findClosedLoopBeat,
  findSlowCycle,
  type CycleOptions,
  findFeedback,
} from "./topology/cycles.ts";
export { callsBetween } from "./topology/call-graph.ts";
export { namesInUse, systemsInUse } from "./topology/reachability.ts";
export { findSubgraphs, nodesIn } from "./metrics/recovery/outages.ts";
export { findUnbilledTraffic } from "./warnings/cost.ts";
export { linksOf } from "./warnings/ineffective-settings.ts";
export { describeLargeRun } from "./warnings/history-size.ts";
export { metricWarningsOf, warningsOf, type WarningOptions } from "./warnings/warnings.ts";
export { untriggeredSettings, type UntriggeredSetting } from "./warnings/untriggered-settings.ts";
export { decodeScenarioFile, MAX_SCENARIO_BYTES, readYaml } from "./parse/yaml-text.ts";
export {
  labelOfCheck,
  reportedChecks,
  summarizeRun,
  type Conclusion,
  type Summary,
} from "./evaluate/summary.ts";
export {
  extendRegistry,
  isCustomProgram,
  loadPrograms,
  loadProgramsOf,
  programs,
  serviceSupport,
  setRegistry,
  toCustomProgram,
  withRegistry,
  type CustomProgram,
} from "./programs.ts";
export type { ProgramRegistry } from "../runtime/index.ts";
export { isQueueingCluster } from "./compile/recording.ts";
export type { Figure } from "./figure/figure-schema.ts";
export {
  LIMIT_SERIES,
  parseFigureMetric,
  parseAnnotation,
  parseSeries,
  RATE_UNIT,
  REPLICA_UNIT,
  SERIES,
  type SeriesName,
} from "./figure/series.ts";
export {
  estimateCapacity,
  peakRate,
  type CapacityEstimate,
  type ResourceEstimate,
} from "./topology/capacity.ts";
export { failureUnitsOf, MIN_FLEET_SIZE, sizePathOf, type Fleet } from "./scale/fleets.ts";
export { fleetsOf, scaledSize, scaleScenario, type RunScale } from "./scale/scale-scenario.ts";
export {
  decideWithin,
  metricsOfClaim,
  rarestEvents,
  requestCountKey,
  tailFraction,
  isProportionalMetric,
  whyClaimDoesNotScale,
  whyMetricDoesNotScale,
} from "./scale/scaled-metrics.ts";
export { describeCapacity, type CapacityText } from "./topology/capacity-text.ts";
export { withSimulatedValues } from "./metrics/simulated-capacity.ts";
export { BURN_ALERTS, MAX_NORMAL_IN_FLIGHT } from "../metrics/index.ts";
export { regionMembers } from "./compile/regions.ts";
export { changedValues } from "./settings/changed-values.ts";
export { isReservedName } from "./validate/nodes.ts";
export {
  assumedSettingsOf,
  describeAssumptions,
  NO_EFFECT,
  openAssumptions,
  type AssumedSetting,
  type Assumption,
} from "./warnings/assumptions.ts";
