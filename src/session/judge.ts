/** A file of its own, so that `session` can load it on demand. */
export {
  describeChecks,
  judge,
  missedFaults,
  reportedChecks,
  untriggeredSettings,
  warningsOf,
} from "../scenario/index.ts";
