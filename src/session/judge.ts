/** A file of its own, so that `session` can load it on demand. */
export { describeChecks, judge, missedFaults, warningsOf } from "../scenario/index.ts";
