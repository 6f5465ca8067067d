export * from "./analysis/index.ts";
export * from "./api.ts";
export type * from "./diagrams/diagram-data.ts";
export { exportFactsOf } from "./exports/run-facts.ts";
export { faultSpansOf } from "./fault-spans.ts";
export { editedFileName, runName } from "./run-name.ts";
export { withoutOutdatedVariants } from "./figure-variants.ts";
export { LINK_VERSION, pack, unpack } from "./link-codec.ts";
export { lessonFiles, withKey } from "./lesson-files.ts";
export { lessonSeedOf, pathTo, squashBranches, toLessonRun, withPath } from "./lesson-run.ts";
export { comparedCommand, isPairInSync, pairBranch, secondSideOf, withSecondSide } from "./pair-branch.ts";
export { pairHeadline, pairOutcome } from "./pair.ts";
export { scenarioOf } from "./scenario-of.ts";
export { storyOf } from "./story.ts";
export { createSession } from "./session.ts";
export type { CapacityText, Conclusion, Diagnosis, Figure } from "../scenario/index.ts";
export {
  EXPORT_FORMATS,
  exportParts,
  jepsenOmission,
  joinIntoParts,
  isRunFile,
  readRunFile,
  isTraceTruncated,
  readTraceFile,
  traceFormatOf,
  savedRunSchema,
  type ExportedFile,
  type ExportInput,
  type ExportFormat,
} from "./exports/index.ts";
export * from "./documents.ts";
export { NO_CAUSE } from "../kernel/index.ts";
export { EventKind, isDrop, isMessage } from "../runtime/index.ts";
export {
  displayUnitOf,
  formatEstimateValue,
  formatMetric,
  formatWallTime,
  formatEstimateCells,
  formatIntervalBounds,
  halfWidthOf,
  roundOutward,
} from "./format-metric.ts";
export { describeScaledRun, describeScaledRunCost, type ScaledRunText } from "./scaled-run-text.ts";
export { formatRequestCounts } from "./request-counts.ts";
