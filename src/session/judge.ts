/** Evaluates a finished run for the web app. This module is loaded on demand. */
import { formatDuration } from "../base/index.ts";
import type { Cluster } from "../runtime/index.ts";
import {
  describeChecks,
  endOfBaseline,
  judge,
  labelOfCheck,
  LOOK_EVERY,
  missedFaults,
  missedReasons,
  reportedChecks,
  unitOfMetric,
  untriggeredSettings,
  warningsOf,
} from "../scenario/index.ts";
import type { Judgement } from "./api.ts";
import type { Branch } from "./branch.ts";

/**
 * Maximum total number of events in the additional runs that a verdict needs. The session handles no other calls during
 * them. A wall-clock limit would make the verdict depend on the machine's speed.
 */
const MAX_EXTRA_EVENTS = 10_000_000;

/** Returns the verdicts, metrics and warnings of a branch that has been simulated up to `frontier`. */
export function judgeBranch(branch: Branch, frontier: Cluster): Judgement {
  let extraEvents = 0;
  const judged = judge(branch.scenario, frontier, {
    countsDiscarded: true,
    onProgress: () => void (extraEvents += LOOK_EVERY),
    shouldStop: () => extraEvents >= MAX_EXTRA_EVENTS,
    limitName: `the web app's limit of ${MAX_EXTRA_EVENTS / 1e6} million events`,
  });
  const metrics = judged.metrics.map(([name, value]) => [name, value, unitOfMetric(name)] as const);
  const says = new Map(describeChecks());
  const checks = [...reportedChecks(judged.checks), ...(judged.skippedChecks ?? [])].map((check) => ({
    ...check,
    label: labelOfCheck(check),
    says: says.get(check.name) ?? "",
  }));
  const warnings = [
    ...warningsOf(branch.scenario),
    ...missedFaults(branch.scenario, branch.seed, frontier).map(
      ({ text, timeUs, why }) => `"${text}" at ${formatDuration(timeUs)} had no effect: ${why}.`,
    ),
  ];
  const missedFaultIds = Array.from(missedReasons(frontier).keys());
  const untriggered = judged.done ? untriggeredSettings(branch.scenario, frontier, warnings) : [];
  const baselineEndUs = judged.recovery === undefined ? Infinity : endOfBaseline(frontier);
  return {
    ...judged,
    ...(baselineEndUs < Infinity && { baselineEndUs }),
    checks,
    metrics,
    ...(warnings.length === 0 ? {} : { warnings }),
    ...(missedFaultIds.length === 0 ? {} : { missedFaultIds }),
    ...(untriggered.length === 0 ? {} : { untriggered }),
  };
}
