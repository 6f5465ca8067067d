export { findExceeded, LOOK_EVERY, STANDSTILL } from "./budget.ts";
export { appendFault } from "./append-fault.ts";
export type { CheckResult } from "./checks.ts";
export { convergingCopies, copiesOf, copiesWith, type Copy } from "./copies.ts";
export { describeChecks } from "./describe-checks.ts";
export { hasOtherSettings } from "./claims/check-claims.ts";
export type { Claim, ClaimResult } from "./claims/claim.ts";
export { columnsOf, type Column } from "./columns.ts";
export { compile } from "./compile.ts";
export { countingOnly } from "./recording.ts";
export type { ScenarioDocument } from "./document-schema.ts";
export { divergeUs, type SeededScenario } from "./diverge.ts";
export { moveFault, muteFault, removeFault, replaceFault } from "./edit-faults.ts";
export { ENGINE } from "./engine.ts";
export type { RoleCount, StateCondition } from "./explore-schema.ts";
export { toOperation } from "./fault-plan.ts";
export { flowText } from "./flow-text.ts";
export { isInstant } from "./planned-order.ts";
export { dataOf, editData } from "./edit-data.ts";
export { addNode, forgetPlaces, placeNode, removeNode } from "./edit-cluster.ts";
export { scenarioJsonSchema, scenarioSchemaText } from "./editor-schema.ts";
export { forwardedUpdates } from "./forwarded-updates.ts";
export { historyModelOf } from "./history-model.ts";
export { scenarioReference } from "./reference.ts";
export { interestingMoment, type RunMoment } from "./interesting-moment.ts";
export { countOperations, isDone, judge, type Judgement, type JudgeOptions } from "./judge.ts";
export { meetingsOf } from "./meetings.ts";
export type { Metric, Unit } from "./metrics/metric.ts";
export { knownMetric, metricNames } from "./metrics/metric-names.ts";
export { isYesOrNo, maxOfMetric, unitOfMetric } from "./metrics/metric-request.ts";
export { hasTimeout, policyPresets, type CallPolicy } from "../calls/index.ts";
export { RandomStreams, type RandomStream } from "../kernel/index.ts";
export { loadRest } from "./load-rest.ts";
export { RAISE_BUDGET } from "./metrics/extra-run.ts";
export { laterRequests } from "./metrics/follow-up.ts";
export {
  drainingBurst,
  endOfBaseline,
  fillingCache,
  growingBacklog,
  growingInFlight,
  hasLoadEnded,
  pendingReaction,
  sampledSystems,
  spentReserve,
} from "./metrics/recovery-evidence.ts";
export { disturbancesOf, sparePeriodsOf } from "./metrics/disturbances.ts";
export { loadPlansOf } from "./metrics/load-plan.ts";
export { findMetric, metrics } from "./metrics/registry.ts";
export { missedReasons } from "./metrics/missed-faults.ts";
export { firstMissedEntry, missedFaults, type MissedEntry, type MissedFault } from "./missed-faults.ts";
export { parseScenario, type ParseOptions } from "./parse-scenario.ts";
export { parsePath, valueAtPath, withValueAt } from "./place-of-path.ts";
export { plannedFaults, type MarkedFault } from "./planned-faults.ts";
export {
  createRun,
  createRunWithFaults,
  extendRun,
  WALL_TIME,
  type Advance,
  type AdvanceLimits,
  type Run,
  type RunOptions,
  type RunResult,
} from "./run.ts";
export { unwrapMetric } from "./claims/parse-expression.ts";
export { delayClaim, isOpenEnded, limitsCount } from "./claims/delay-claim.ts";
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
export { successesOverTime, type SuccessesOverTime } from "./metrics/requests.ts";
export { replayCommand, RunBug } from "./run-bug.ts";
export { worstVerdict, type Param, type Scenario, type Verdict } from "./scenario.ts";
export { knownPaths, schemasAt, type JsonSchema } from "./schema-walk.ts";
export { standaloneText } from "./standalone-text.ts";
export { answersClients } from "./check-program.ts";
export {
  findIgnoredParts,
  findSettingConflicts,
  withoutOverridden,
  type LaterSettings,
} from "./setting-conflicts.ts";
export { parseQuantity, settingQuantities, type SettingQuantity } from "./setting-unit.ts";
export { settablePaths, type SettingText } from "./settings.ts";
export { clientsOfStores, keyNames, withKeyNames } from "./store-histories.ts";
export { calledReplicas, hasNoStore } from "./stores.ts";
export { callsBetween, clientGroupsOf, systemsOf } from "./systems.ts";
export { storeFacts } from "./store-facts.ts";
export { verify, type Verification } from "./verify.ts";
export { describeShortRun, findClosedLoopBeat, findSlowCycle, type CycleOptions } from "./cycles.ts";
export { namesInUse, systemsInUse } from "./call-graph.ts";
export { nodesIn } from "./metrics/outages.ts";
export { findFeedback } from "./feedback.ts";
export { metricWarningsOf } from "./warnings/metric-warnings.ts";
export { untriggeredSettings, type UntriggeredSetting } from "./warnings/untriggered-settings.ts";
export { warningsOf, type WarningOptions } from "./warnings/warnings.ts";
export { loadYamlParser } from "./yaml-parser.ts";
export { decodeDocument } from "./yaml-text.ts";
export { labelOfCheck, reportedChecks, summarizeRun, type Conclusion, type Summary } from "./summary.ts";
export { isSelfCheck } from "./checks.ts";
export { programs } from "./programs.ts";
