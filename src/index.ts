// The public API, which docs/library.md documents.
export { InvalidInputError, type InputError } from "./base/index.ts";
export type { CheckReport, RecordedEntry as HistoryEntry } from "./checkers/report/index.ts";
export { checkHistory, type CheckHistoryOptions } from "./library/check-history.ts";
export {
  defineProgram,
  type InvariantDefinition,
  type MetricDefinition,
  type OptionDefinition,
  type ProgramDefinition,
} from "./library/define-program.ts";
export {
  findThreshold,
  mitigate,
  optimize,
  runScaled,
  study,
  sweep,
  type MitigateOptions,
  type MitigateResult,
  type OptimizeOptions,
  type OptimizeResult,
  type ScaledResult,
  type ScaledRunOptions,
  type StudyOptions,
  type StudyResult,
  type SweepOptions,
  type SweepResult,
  type ThresholdOptions,
  type ThresholdResult,
} from "./library/experiments.ts";
export type { ScenarioInput, ScenarioOptions } from "./library/scenario-input.ts";
export {
  fuzz,
  modelCheck,
  shrink,
  type Counterexample,
  type FuzzOptions,
  type FuzzResult,
  type ModelCheckOptions,
  type ModelCheckResult,
  type ShrinkOptions,
} from "./library/search.ts";
export {
  createSimulation,
  estimateCapacity,
  exportTrace,
  listScenarios,
  loadScenario,
  simulate,
  type CapacityOptions,
  type ExportOptions,
  type NodeSnapshot,
  type ScenarioInfo,
  type SimulateOptions,
  type Simulation,
  type SimulationResult,
} from "./library/simulate.ts";
export type { ClientRequest, Context, Message, NodeId } from "./runtime/index.ts";
export type { CapacityEstimate, CustomProgram, ResourceEstimate } from "./scenario/index.ts";
