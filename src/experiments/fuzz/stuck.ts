import { formatDuration, isDeepEqual, parseDuration } from "../../base/index.ts";
import { valueAtPath } from "../../scenario/index.ts";
import type { FuzzFinding } from "./campaign.ts";
import { PROGRESS, STUCK_CLAIM, trialViolations, type TrialRunner } from "./run-trial.ts";
import type { RawScenario } from "./fuzz-target.ts";

/** Number of consecutive unsuccessful operations after which a system is considered unable to recover. */
const ATTEMPTS = 12;
/**
 * Minimum time between retries of the operation that tests whether the system has recovered. It is long enough for the
 * default timeouts of every program to expire.
 */
const MIN_GAP_US = 3_000_000;
const PROBE_POLICY = {
  retry: { maxAttempts: 20, target: "failover", retryOn: ["no-leader", "timeout", "disconnected", "error"] },
};

/**
 * Confirms a liveness failure by retrying the last operation long after the last fault. Returns the extended scenario
 * if every attempt still fails, or undefined if the system recovers.
 *
 * Retrying is needed because a system may recover slowly, and a lossy network may drop a single operation.
 *
 * To be conclusive, the gap between attempts must exceed the scenario's longest timeout, which can make the run very
 * long. So shorter gaps are tried first (3 s, 12 s, 48 s, and so on), and the first recovery ends the test.
 */
export function confirmStuck(data: RawScenario, runner: TrialRunner): RawScenario | undefined {
  const maxGapUs = requiredGapUs(data);
  for (let gapUs = MIN_GAP_US; ; gapUs = Math.min(4 * gapUs, maxGapUs)) {
    const extended = withAttempts(data, gapUs);
    const run = runner.run(extended);
    if (run === undefined || !trialViolations(run).some(({ property }) => property === PROGRESS))
      return undefined;
    if (gapUs === maxGapUs) return extended;
  }
}

/**
 * Returns the finding for a scenario whose system never recovers (see `STUCK_CLAIM`). Its time is the end of the run.
 */
export function stuckFinding(data: RawScenario): FuzzFinding {
  return { property: PROGRESS, why: STUCK_CLAIM, atUs: timeOf((data["run"] as RawScenario)["until"]), data };
}

/**
 * Replaces the last operation of a fuzz run, which tests whether the system has recovered, with `ATTEMPTS` copies that
 * are `gapUs` apart. The copies give a slowly recovering system more chances to succeed.
 */
function withAttempts(data: RawScenario, gapUs: number): RawScenario {
  const workload = data["workload"] as RawScenario;
  const script = workload["script"] as readonly RawScenario[];
  const last = script.at(-1)!;
  const atUs = timeOf(last["at"]);
  const attempts = Array.from({ length: ATTEMPTS }, (_, index) => ({
    ...last,
    at: formatDuration(atUs + (index + 1) * gapUs),
  }));
  // A scripted operation starts at the first node, which may no longer be a member. The default policy tries the others.
  const overrides = workload["policy"] !== undefined && {
    overrides: {
      ...(workload["overrides"] as RawScenario),
      [last["client"] as string]: { policy: PROBE_POLICY },
    },
  };
  return {
    ...data,
    workload: { ...workload, ...overrides, script: [...script.slice(0, -1), ...attempts] },
    run: { until: formatDuration(atUs + (ATTEMPTS + 2) * gapUs) },
  };
}

/**
 * A fuzz run ends with a client operation that tests whether the system has recovered. Returns how long to wait between
 * retries of that operation: twice the scenario's longest timeout or delay, and at least `MIN_GAP_US`.
 */
function requiredGapUs(data: RawScenario): number {
  const { script: _, ...clients } = (data["workload"] ?? {}) as RawScenario;
  // Find every duration in these sections, because any of them could be a timeout or delay that slows recovery. Search
  // the text, so as to include durations inside ranges and distributions, such as `30s..60s` and `uniform(1s, 2min)`.
  const quantities = JSON.stringify([
    data["cluster"],
    data["network"],
    data["controllers"],
    clients,
  ]).matchAll(QUANTITY);
  return Array.from(quantities).reduce((gapUs, [text]) => Math.max(gapUs, 2 * timeOf(text)), MIN_GAP_US);
}

const QUANTITY = /\d+(?:\.\d+)?(?:e[+-]?\d+)? *[a-zµ]+/g;

/**
 * Returns whether a scenario gives the system enough time and enough retries to recover after the last fault. With too
 * little of either, a system that recovers slowly would look stuck.
 */
export function waitsLongEnough(data: RawScenario): boolean {
  const { script = [], clients } = (data["workload"] ?? {}) as Partial<Record<"script" | "clients", unknown>>;
  const attempts = (script as readonly RawScenario[]).filter(
    ({ client }) => client === `c${String(clients)}`,
  );
  const faults = (data["faults"] ?? []) as readonly RawScenario[];
  const healedUs = faults.reduce((end, { at, for: span = 0 }) => Math.max(end, timeOf(at) + timeOf(span)), 0);
  const { until } = data["run"] as RawScenario;
  const gapUs = requiredGapUs(data);
  const isLate = (index: number): boolean => timeOf(attempts[index]!["at"]) >= healedUs + (index + 1) * gapUs;
  return (
    attempts.length === ATTEMPTS &&
    isLate(0) &&
    isLate(ATTEMPTS - 1) &&
    timeOf(until) >= healedUs + (ATTEMPTS + 2) * gapUs
  );
}

/** Returns whether the client that tests the recovery has the default policy, or one that tries all nodes. */
export function triesAllNodes(data: RawScenario): boolean {
  const { policy, overrides, clients } = (data["workload"] ?? {}) as RawScenario;
  return (
    policy === undefined ||
    isDeepEqual(valueAtPath(overrides, [`c${String(clients)}`, "policy"]), PROBE_POLICY)
  );
}

/** The faults that can stop a correct system for as long as they last. */
const BLOCKING = [
  "crash",
  "pause",
  "isolate",
  "partition",
  "cut",
  "packet-loss",
  "disk-stall",
  "slow-link",
  "slow-node",
  "disk-slow",
];

/** Counts the blocking faults without a duration. Shrinking must not add any, because those excuse a lack of progress. */
export function countEndlessFaults(data: RawScenario): number {
  const faults = (data["faults"] ?? []) as readonly RawScenario[];
  return faults.filter((fault) => !("for" in fault) && BLOCKING.some((kind) => kind in fault)).length;
}

function timeOf(text: unknown): number {
  const us = parseDuration(text as string);
  return us.ok ? us.value : 0;
}
