export {
  findBadKeys,
  checkLinearizable,
  type BadKeys,
  type LinearizableResult,
} from "./linearizability/linearizable.ts";
export { Budget, type BudgetExceeded, type BudgetOptions } from "./budget.ts";
export {
  checkLevelsWithTimeLimit,
  checkLevels,
  familyOf,
  worstLevelVerdict,
  createLevelChecker,
  type LevelChecker,
} from "./check-levels.ts";
export { describeOperation, describeValue } from "./describe.ts";
export { checkEmptyHistory, validateHistoryForModel } from "./validate-history.ts";
export * from "./level-result.ts";
export * from "./consistency-levels.ts";
export {
  resolveInitialValue,
  initialForKey,
  parseInitial,
  withInitialValue,
  suggestInitial,
  type Initial,
} from "./initial-value.ts";
export { LEVEL_NAMES } from "./level-names.ts";
export type { AnyModel } from "./model.ts";
export { explainLinearizable } from "./objects/linearizable-level.ts";
export { findModel, modelNames, models } from "./models/index.ts";
export { historyPrefix } from "./linearizability/partition.ts";
export type { Witness } from "./linearizability/witness.ts";
export {
  checkBoundedStaleness,
  type StalenessBound,
  countSuccessfulReads,
  measureStaleness,
  type Staleness,
} from "./staleness.ts";
export { describeConvergence } from "./convergence.ts";
export { describeElements, type ElementsReport, type ElementHistory } from "./sets/describe-elements.ts";
export {
  findMapModel,
  findNamedModel,
  idOf,
  MAP_EDGES,
  MAP_MODELS,
  mapLevelsOf,
  strongerOf,
  weakerOf,
  type MapModel,
  lowercaseTitle,
  nextLevelToCheck,
  strongestHeld,
  withImpliedResults,
  type Results,
} from "./hierarchy.ts";
