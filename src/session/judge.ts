/** A file of its own, so that `session` can load it on demand. */
export {
  describeChecks,
  judge,
  labelOfCheck,
  missedFaults,
  reportedChecks,
  untriggeredSettings,
  warningsOf,
} from "../scenario/index.ts";
