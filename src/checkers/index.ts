export { findBadKeys } from "./linearizability/bad-keys.ts";
export type { BudgetExceeded, BudgetOptions } from "./budget.ts";
export { checkLevelsWithTimeLimit } from "./check-with-time-limit.ts";
export { checkLevels, familyOf, worstLevelVerdict } from "./check-levels.ts";
export { describeOperation, describeValue } from "./describe.ts";
export { checkEmptyHistory } from "./empty-history.ts";
export { validateHistoryForModel } from "./validate-history.ts";
export { formatLevelVerdict } from "./format-verdict.ts";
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
export * from "./level-result.ts";
export { createLevelChecker, type LevelChecker } from "./level-checker.ts";
export * from "./levels.ts";
export { checkLinearizable, type LinearizableResult } from "./linearizability/linearizable.ts";
export type { AnyModel } from "./model.ts";
export { explainLinearizable } from "./objects/linearizable-level.ts";
export { findModel, modelNames, models } from "./models/index.ts";
export { historyPrefix } from "./linearizability/partition.ts";
export type { Witness } from "./linearizability/witness.ts";
export { checkBoundedStaleness, type StalenessBound } from "./bounded-staleness.ts";
export { measureStaleness, type Staleness } from "./staleness.ts";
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
} from "./hierarchy/hierarchy.ts";
export {
  lowercaseTitle,
  nextLevelToCheck,
  strongestHeld,
  withImpliedResults,
  type Results,
} from "./hierarchy/verdicts.ts";
