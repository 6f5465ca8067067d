export * from "./analysis/index.ts";
export * from "./api.ts";
export type * from "./diagrams/diagram-data.ts";
export { exportFactsOf } from "./exports/run-facts.ts";
export { faultSpansOf } from "./fault-spans.ts";
export { editedFileName, runName } from "./text/run-name.ts";
export { withoutOutdatedVariants } from "./lessons/figure-variants.ts";
export { LINK_VERSION, pack, unpack } from "./link-codec.ts";
export { lessonFiles, withKey } from "./lessons/lesson-files.ts";
export { lessonSeedOf, pathTo, squashBranches, toLessonRun, withPath } from "./lessons/lesson-run.ts";
export {
  comparedCommand,
  isPairInSync,
  pairBranch,
  secondSideOf,
  withSecondSide,
} from "./lessons/pair-branch.ts";
export { pairHeadline, pairOutcome } from "./lessons/pair.ts";
export { scenarioOf } from "./branches/scenario-of.ts";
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
} from "./text/format-metric.ts";
export { describeScaledRun, describeScaledRunCost, type ScaledRunText } from "./text/scaled-run-text.ts";
export { formatRequestCounts } from "./text/request-counts.ts";
