import { valuesOf } from "../../base/index.ts";
import { createRun, parseScenario, type Run, type RunResult } from "../../scenario/index.ts";
import type { RawScenario } from "./fuzz-target.ts";

/** The file name for scenarios that have no file. */
const FILE = "trial.yaml";

/**
 * Limits the work spent checking one run's history, for example for linearizability. A checker calls `shouldStop` every
 * few thousand steps, and is aborted after this many calls. The time is better spent on further runs, because many
 * short runs find more bugs than a few long ones.
 */
const MAX_CHECK_POLLS = 30;

/**
 * Number of events between calls to `onObserve`. This is frequent enough to catch a leader that has only just announced
 * itself.
 */
const OBSERVE_INTERVAL = 12;
/** Event count after which `onObserve` is no longer called. */
const MAX_OBSERVED_EVENTS = 50_000;

/** A finished trial run. */
export interface Trial {
  readonly result: RunResult;
  readonly cluster: Run["cluster"];
}

export type Checkpoint = ReturnType<Run["cluster"]["checkpoint"]>;

export interface TrialOptions {
  /** Checkpoint to resume from. It must come from a run that differs from this one only in later faults. */
  readonly from?: Checkpoint;
  /** Whether to record a trace for later inspection. */
  readonly isTraced?: boolean;
  /** Called periodically to observe the run. */
  readonly onObserve?: (cluster: Run["cluster"]) => void;
  /** Number of events between calls to `onObserve`. */
  readonly observeInterval?: number;
}

/** Runs scenarios from plain data sequentially, reusing the previous run's memory. */
export class TrialRunner {
  #previousRun: Run | undefined;

  /** Runs a scenario. Returns undefined if it is invalid, as when shrinking has removed something that it needs. */
  run(
    data: RawScenario,
    { from, isTraced = false, onObserve, observeInterval = OBSERVE_INTERVAL }: TrialOptions = {},
  ): Trial | undefined {
    const scenario = parseScenario("", FILE, { data });
    if (!scenario.ok) return undefined;
    const used = this.#previousRun;
    const run = createRun(scenario.value, {
      record: "least",
      trace: isTraced ? "summary" : "off",
      ...(from === undefined ? {} : { from }),
      ...(used === undefined ? {} : { used }),
    });
    this.#previousRun = run;
    const { cluster } = run;
    if (onObserve !== undefined)
      while (cluster.events < MAX_OBSERVED_EVENTS && !cluster.run(Infinity, cluster.events + observeInterval))
        onObserve(cluster);
    run.advance();
    let polls = 0;
    return { result: run.result({ shouldStop: () => ++polls > MAX_CHECK_POLLS }), cluster };
  }
}

/** A property that a run violates. */
export interface PropertyViolation {
  readonly property: string;
  readonly why: string;
  /** The time of the violation. */
  readonly atUs: number;
}

export function trialViolations({ result, cluster }: Trial): PropertyViolation[] {
  const { checks, claims } = result;
  const failedChecks = checks
    .filter(({ verdict }) => verdict === "invalid")
    .map(({ name, why, event }) => ({ property: name, why, atUs: timeOf(event, cluster) }));
  const stuck = claims.filter(({ verdict }) => verdict === "invalid");
  return [
    ...failedChecks,
    ...stuck.map(({ found }) => ({ property: PROGRESS, why: found, atUs: cluster.spec.untilUs })),
  ];
}

/**
 * Returns the time of an event that violated an invariant or completed an operation. Falls back to the end of the run
 * if the event did neither.
 */
function timeOf(event: number | undefined, { violations, history, spec }: Run["cluster"]): number {
  const entry = [...violations, ...valuesOf(history)].find((one) => one.event === event);
  return entry?.timeUs ?? spec.untilUs;
}

/**
 * The name of the liveness property: once all faults have ended, the system must recover. Every other property that the
 * fuzzer tests is named after one of the scenario's checks.
 */
export const PROGRESS = "progress";

export const PROGRESS_CLAIM = "Operations succeed after the last fault.";
/**
 * When the fuzzer finds that a system never recovers, it saves a scenario that asserts this failure as a claim. This is
 * the description of that claim.
 */
export const STUCK_CLAIM = "Long after the last fault, no operation succeeds.";

/** Returns the liveness claim's expression, given the client that probes the system after all faults have ended. */
export function progressBy(client: string): string {
  return `metric(operations-ok of ${client}) > 0`;
}

/**
 * Turns a fuzz run's scenario into a regression test. The test expects the violation, so its verdict is `valid` as long
 * as the property is violated.
 */
export function expectViolation(data: RawScenario, property: string): RawScenario {
  const { checks: _checks, claims = [], ...rest } = data;
  if (property !== PROGRESS)
    return { ...rest, title: `Found: ${property} is violated`, checks: [{ [property]: "invalid" }] };
  const [{ expect }] = claims as readonly [{ readonly expect: string }];
  return {
    ...rest,
    title: "Found: no progress after the last fault",
    checks: [],
    claims: [{ description: STUCK_CLAIM, expect: expect.replace("> 0", "== 0") }],
  };
}
