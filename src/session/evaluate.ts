/** Evaluates a finished run for the web app. This module is loaded on demand. */
import { formatDuration } from "../base/index.ts";
import type { Cluster } from "../runtime/index.ts";
import {
  describeChecks,
  describeLargeRun,
  endOfBaseline,
  evaluateRun,
  labelOfCheck,
  LIMIT_CHECK_INTERVAL,
  findSkippedFaults,
  skippedFaultReasons,
  reportedChecks,
  unitOfMetric,
  untriggeredSettings,
  warningsOf,
} from "../scenario/index.ts";
import type { Measurements, RunForecast, RunReport } from "./api.ts";
import type { Branch } from "./branches/branch.ts";
import { formatMetric } from "./text/format-metric.ts";
import { pairOutcome } from "./lessons/pair.ts";

/**
 * Maximum total number of events in the additional runs that confirm a verdict. The limit is in events because a wall-clock
 * limit would make the verdict depend on the machine's speed.
 */
export const MAX_EXTRA_EVENTS = 10_000_000;
/** The number of such events after which an evaluation is deferred. They take about half a second. */
const MAX_BLOCKING_EVENTS = 100_000;

/** The number of such events between two progress reports. */
const PROGRESS_INTERVAL = 25 * LIMIT_CHECK_INTERVAL;

/** Abandons an evaluation. Unlike `shouldStop`, it leaves no inconclusive result in the run's caches. */
export class DeferredError extends Error {}

/**
 * Returns the verdicts, metrics and warnings of a branch.
 *
 * @param frontier - The branch's cluster, in its state after the last event simulated so far.
 * @throws DeferredError if `mayDefer` is set and the additional runs are long.
 */
export function evaluateBranch(
  branch: Branch,
  frontier: Cluster,
  mayDefer: boolean,
  onProgress?: (extraEvents: number) => void,
): RunReport {
  let extraEvents = 0;
  const evaluation = evaluateRun(branch.scenario, frontier, {
    countsDiscarded: true,
    diagnoses: true,
    isInteractive: true,
    onProgress: () => {
      extraEvents += LIMIT_CHECK_INTERVAL;
      if (mayDefer && extraEvents > MAX_BLOCKING_EVENTS) throw new DeferredError();
      if (extraEvents % PROGRESS_INTERVAL === 0) onProgress?.(extraEvents);
    },
    shouldStop: () => extraEvents >= MAX_EXTRA_EVENTS,
    limitName: `the web app's limit of ${MAX_EXTRA_EVENTS / 1e6} million events`,
  });
  const metrics = evaluation.metrics.map(([name, value]) => [name, value, unitOfMetric(name)] as const);
  const description = new Map(describeChecks());
  const checks = [...reportedChecks(evaluation.checks), ...(evaluation.skippedChecks ?? [])].map((check) => ({
    ...check,
    label: labelOfCheck(check),
    description: description.get(check.name) ?? "",
  }));
  const { text: lessonResult, problem } = fillResult(
    branch.scenario.document.view?.result,
    evaluation.metrics,
  );
  const warnings = [
    ...(problem === undefined ? [] : [problem]),
    ...warningsOf(branch.scenario),
    ...findSkippedFaults(branch.scenario, branch.seed, frontier).map(
      ({ text, timeUs, why }) => `"${text}" at ${formatDuration(timeUs)} had no effect: ${why}.`,
    ),
  ];
  const skippedFaultIds = Array.from(skippedFaultReasons(frontier).keys());
  const untriggered = evaluation.done ? untriggeredSettings(branch.scenario, frontier, warnings) : [];
  const baselineEndUs = evaluation.recovery === undefined ? Infinity : endOfBaseline(frontier);
  return {
    ...evaluation,
    requests: evaluation.requests!,
    ...(baselineEndUs < Infinity && { baselineEndUs }),
    checks,
    metrics,
    ...(evaluation.done && lessonResult !== undefined && { lessonResult }),
    ...(warnings.length === 0 ? {} : { warnings }),
    ...(skippedFaultIds.length === 0 ? {} : { skippedFaultIds }),
    ...(untriggered.length === 0 ? {} : { untriggered }),
  };
}

/** Implements `SessionApi.measure`. */
export function measure({ scenario }: Branch, frontier: Cluster): Measurements {
  const result = evaluateRun(scenario, frontier, { isInteractive: true, measuresClaims: true });
  const report = { ...result, requests: result.requests! };
  const rows = scenario.document.pair?.outcomes ?? [];
  return {
    outcomes: rows.map((row) => ({ label: row.label, ...pairOutcome(row, report) })),
    operands: result.operands!,
  };
}

/** Implements `SessionApi.forecast`. */
export function forecast({ scenario }: Branch): RunForecast {
  return { warnings: warningsOf(scenario), largeRun: describeLargeRun(scenario) };
}

const PLACEHOLDER = /\{(.*?)\}/g;

/**
 * Replaces each metric in `view.result` with its value. An unlisted metric is not an input error, because experiments
 * replace a scenario's `metrics`.
 */
function fillResult(
  template: string | undefined,
  metrics: readonly (readonly [name: string, value: number | null])[],
): { readonly text?: string; readonly problem?: string } {
  if (template === undefined) return {};
  const values = new Map(metrics);
  const unlisted = Array.from(template.matchAll(PLACEHOLDER), ([, name]) => name!).find(
    (name) => !values.has(name),
  );
  if (unlisted !== undefined)
    return { problem: `\`view.result\` has no effect, because "${unlisted}" is not listed in \`metrics\`.` };
  return {
    text: template.replace(PLACEHOLDER, (_, name: string) => {
      const value = values.get(name) ?? undefined;
      return value === undefined ? "none" : formatMetric(name, value);
    }),
  };
}
