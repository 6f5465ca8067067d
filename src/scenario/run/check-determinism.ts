import { Cluster } from "../../runtime/index.ts";
import type { Trace } from "../../kernel/index.ts";
import { isDone } from "../evaluate/evaluate-run.ts";
import { findExceededLimit, nextLimitCheck, nextWorkCheck } from "./limits.ts";
import { compileUntil, toInternalError, WALL_TIME } from "./run.ts";
import type { Scenario } from "../scenario.ts";

export interface DeterminismOptions {
  /** Default: the scenario's seed. */
  readonly seed?: string;
  /** Virtual time at which to end both runs, if earlier than `run.until`. */
  readonly untilUs?: number;
  /** Called periodically to report progress. */
  readonly onProgress?: (cluster: Cluster) => void;
  /** Polled periodically. Returns true to stop the comparison because the wall-clock limit is reached. */
  readonly shouldStop?: () => boolean;
}

export interface DeterminismReport {
  /** Whether the runs are identical. Null if a limit was reached before any difference was found. */
  readonly same: boolean | null;
  readonly seed: string;
  /** Number of events compared. If the runs differ, the count ends at the differing event. */
  readonly events: number;
  /** Fingerprint of the first run. */
  readonly fingerprint: string;
  /** A one-sentence description of the difference. */
  readonly difference?: string;
  /** The limit that stopped both runs, such as `20000000 events`. */
  readonly exceededLimit?: string;
}

/** Number of events between full state comparisons. */
const STATE_COMPARISON_INTERVAL = 1_000;

/**
 * Runs a scenario twice in lockstep and stops at the first event that differs. The runs alternate on one thread, which
 * exposes any state that they accidentally share.
 */
export function checkDeterminism(scenario: Scenario, options: DeterminismOptions = {}): DeterminismReport {
  const { seed = scenario.seed, untilUs, onProgress, shouldStop } = options;
  const [one, other] = [0, 1].map(() =>
    Cluster.create(compileUntil(scenario, seed, untilUs), seed, "summary"),
  ) as [Cluster, Cluster];
  const makeReport = (difference?: string): DeterminismReport => ({
    same: difference === undefined,
    seed,
    events: one.events,
    fingerprint: one.fingerprint(),
    ...(difference === undefined ? {} : { difference }),
  });
  let nextCheckAt = nextLimitCheck(0);
  let maxWork = nextWorkCheck(one);
  for (;;) {
    const moved = step(one, scenario, seed);
    if (step(other, scenario, seed) !== moved)
      return makeReport(`one execution ends after event ${one.events - 1}, but the other continues`);
    if (!moved) break;
    const { digest } = one.kernel;
    const last = one.events - 1;
    if (
      digest.low !== other.kernel.digest.low ||
      digest.high !== other.kernel.digest.high ||
      one.kernel.trace.tag(last) !== other.kernel.trace.tag(last)
    )
      return makeReport(describeDifference(one, other));
    if (one.events % STATE_COMPARISON_INTERVAL === 0 && one.stateHash() !== other.stateHash())
      return makeReport(`the states differ after event ${one.events - 1}`);
    if (one.events < Math.min(nextCheckAt, scenario.limits.events) && one.work < maxWork) continue;
    maxWork = nextWorkCheck(one);
    nextCheckAt = nextLimitCheck(one.events);
    onProgress?.(one);
    const exceededLimit =
      findExceededLimit(scenario, one) ?? (shouldStop?.() === true ? WALL_TIME : undefined);
    if (exceededLimit !== undefined && !isDone(one)) return { ...makeReport(), same: null, exceededLimit };
  }
  return one.fingerprint() === other.fingerprint() && one.stateHash() === other.stateHash()
    ? makeReport()
    : makeReport("the events are the same, but the histories or final states differ");
}

function step(cluster: Cluster, scenario: Scenario, seed: string): boolean {
  try {
    return cluster.step();
  } catch (error) {
    throw toInternalError(error, scenario, seed, cluster);
  }
}

function describeDifference(one: Cluster, other: Cluster): string {
  const index = one.events - 1;
  const [a, b] = [one, other].map((cluster) => describeRecord(cluster.kernel.trace, index, cluster)) as [
    string,
    string,
  ];
  return `event ${index} is ${a} in one execution and ${b} in the other`;
}

function describeRecord(trace: Trace, index: number, cluster: Cluster): string {
  const tag = cluster.tagNames[trace.tag(index)] ?? String(trace.tag(index));
  const cause = trace.cause(index);
  return `kind ${trace.kind(index)} ${tag} at ${cluster.nameOf(trace.node(index))} from ${cluster.nameOf(trace.peer(index))}, ${trace.timeUs(index)} µs, caused by ${cause}`;
}
