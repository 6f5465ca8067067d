import { formatDuration, parseDuration } from "../../base/index.ts";
import type { Find } from "./campaign.ts";
import { PROGRESS, STUCK_CLAIM } from "./properties.ts";
import { brokenBy, type TrialRunner } from "./run-trial.ts";
import type { DocumentData } from "./subject.ts";

/** Number of consecutive unsuccessful operations after which a system is considered unable to recover. */
const ATTEMPTS = 12;
/** Minimum time between attempts. It covers the default timeouts of all programs. */
const MIN_GAP_US = 3_000_000;

/**
 * Returns the scenario of a trial that still completes no operation long after its last fault, or undefined if it recovers. A system may
 * recover slowly, and a lossy network may drop a single operation. The wait grows in steps, so that one long timeout in the scenario
 * does not make every trial long.
 */
export function confirmStuck(data: DocumentData, runner: TrialRunner): DocumentData | undefined {
  const maxGapUs = requiredGapUs(data);
  for (let gapUs = MIN_GAP_US; ; gapUs = Math.min(4 * gapUs, maxGapUs)) {
    const extended = withAttempts(data, gapUs);
    const run = runner.run(extended);
    if (run === undefined || !brokenBy(run).some(({ property }) => property === PROGRESS)) return undefined;
    if (gapUs === maxGapUs) return extended;
  }
}

/** Returns the failure that a scenario with `STUCK_CLAIM` shows at the end of its run. */
export function stuckFind(data: DocumentData): Find {
  return { property: PROGRESS, why: STUCK_CLAIM, atUs: timeOf((data["run"] as DocumentData)["until"]), data };
}

/** Replaces the last operation of a trial with `ATTEMPTS` copies of it, `gapUs` apart. */
function withAttempts(data: DocumentData, gapUs: number): DocumentData {
  const workload = data["workload"] as DocumentData;
  const script = workload["script"] as readonly DocumentData[];
  const last = script.at(-1)!;
  const atUs = timeOf(last["at"]);
  const attempts = Array.from({ length: ATTEMPTS }, (_, index) => ({
    ...last,
    at: formatDuration(atUs + (index + 1) * gapUs),
  }));
  return {
    ...data,
    workload: { ...workload, script: [...script.slice(0, -1), ...attempts] },
    run: { until: formatDuration(atUs + (ATTEMPTS + 2) * gapUs) },
  };
}

/** Returns the time between attempts: twice the longest duration in the system, network and client settings. */
function requiredGapUs(data: DocumentData): number {
  const { script: _, ...clients } = (data["workload"] ?? {}) as DocumentData;
  // Durations also occur inside ranges and distributions: `30s..60s`, `uniform(1s, 2min)`.
  const quantities = JSON.stringify([data["cluster"], data["network"], clients]).matchAll(QUANTITY);
  return Array.from(quantities).reduce((gapUs, [text]) => Math.max(gapUs, 2 * timeOf(text)), MIN_GAP_US);
}

const QUANTITY = /\d+(?:\.\d+)?(?:e[+-]?\d+)? *[a-zµ]+/g;

/** Returns whether a scenario waits long enough to distinguish a stuck system from a slow recovery. */
export function isPatient(data: DocumentData): boolean {
  const { script = [], clients } = (data["workload"] ?? {}) as Partial<Record<"script" | "clients", unknown>>;
  const attempts = (script as readonly DocumentData[]).filter(
    ({ client }) => client === `c${String(clients)}`,
  );
  const faults = (data["faults"] ?? []) as readonly DocumentData[];
  const healedUs = faults.reduce((end, { at, for: span = 0 }) => Math.max(end, timeOf(at) + timeOf(span)), 0);
  const { until } = data["run"] as DocumentData;
  const gapUs = requiredGapUs(data);
  const isLate = (index: number): boolean => timeOf(attempts[index]!["at"]) >= healedUs + (index + 1) * gapUs;
  return (
    attempts.length === ATTEMPTS &&
    isLate(0) &&
    isLate(ATTEMPTS - 1) &&
    timeOf(until) >= healedUs + (ATTEMPTS + 2) * gapUs
  );
}

function timeOf(text: unknown): number {
  const us = parseDuration(text as string);
  return us.ok ? us.value : 0;
}
