import { recordOf, referencesIn, shellQuote } from "../../base/index.ts";
import { Cluster, type Checkpoint, type ClusterSpec, type PlannedFault } from "../../runtime/index.ts";
import { Trace, type TraceLevel } from "../../kernel/index.ts";
import type { Coverage, Recovery } from "../../metrics/index.ts";
import { findExceededLimit, nextLimitCheck, nextWorkCheck } from "./limits.ts";
import type { CheckResult } from "../evaluate/checks.ts";
import type { ClaimResult } from "../claims/claim.ts";
import { compile, withPlan } from "../compile/compile.ts";
import { ENGINE } from "../engine.ts";
import { evaluateRun, type EvaluateOptions, type RunReport } from "../evaluate/evaluate-run.ts";
import { findSkippedFaults, type SkippedFault } from "../evaluate/skipped-faults.ts";
import {
  countingOnly,
  needsHistory,
  requiresRecovery,
  requiresSamples,
  samplingOf,
  summedFleetsOf,
} from "../compile/recording.ts";
import { callTotalsOf, type EdgeTotals, type EndpointTotals } from "../metrics/call-totals.ts";
import { resourceTotalsOf, type ResourceTotals } from "../metrics/resource-metrics.ts";
import type { Diagnosis } from "../metrics/recovery/diagnosis/diagnosis.ts";
import { copyOf } from "../metrics/recovery/follow-up.ts";
import { isPlanEmpty } from "../compile/plan.ts";
import { worstVerdict, type Scenario, type Verdict } from "../scenario.ts";
import type { Outcomes } from "../metrics/operation-metrics.ts";
import type { Discards } from "../metrics/recovery/recovery-evidence.ts";
import type { Summary } from "../evaluate/summary.ts";
import { systemsOf } from "../topology/systems.ts";
import { withoutOverridden } from "../settings/setting-conflicts.ts";

export interface RunOptions {
  /** Default: the scenario's seed. */
  readonly seed?: string;
  /**
   * The trace level. Default: `off`. It is raised to `summary` if a claim uses `count(…)` to count trace annotations,
   * such as elections. The level affects neither the run nor its result.
   */
  readonly trace?: TraceLevel;
  /**
   * Whether to store every client operation (the history) or only counters. Default: the scenario's `run.record`.
   *
   * - `full`: always stores the history.
   * - `least`: stores the history only if a check, claim or metric needs it. For callers that need only the
   *   `RunResult`.
   */
  readonly record?: "full" | "least";
  /**
   * Whether to sample backlogs and compute `RunResult.recovery` even if the scenario has no recovery metric. Matters
   * only with minimal recording (`record: "least"`), which otherwise skips that work.
   */
  readonly analyzesRecovery?: boolean;
  /** Whether to report `RunResult.endpoints` and `RunResult.edges` even if no metric requires them. */
  readonly recordsCalls?: boolean;
  /**
   * Virtual time at which to end the run, if earlier than `run.until`. Claims and metrics that refer to a later time
   * are unknown.
   */
  readonly untilUs?: number;
  /**
   * An earlier, finished run that the caller no longer needs. The new run reuses its memory, which makes short runs
   * cheaper.
   */
  readonly used?: Run;
  /**
   * Checkpoint to resume from. It must come from a run with the same seed and options, whose scenario differs only in
   * later faults or in its length. The result is then identical to a run from the start.
   */
  readonly from?: Checkpoint;
}

export interface AdvanceLimits {
  /** Total event count at which `advance` returns. */
  readonly maxEvents?: number;
  /** Virtual time at which `advance` returns. */
  readonly untilUs?: number;
  /**
   * Called every few thousand events, and when `maxEvents`, `untilUs` or the scenario's event limit is reached. Returns
   * true to stop the run because its wall-clock limit is reached.
   */
  readonly shouldStop?: () => boolean;
}

/**
 * The outcome of `advance`:
 *
 * - `running`: a limit passed to this call was reached, and the run can continue.
 * - `done`: the run has finished.
 * - `budget`: a resource limit of the run was exceeded, and the run cannot continue.
 */
export type Advance = "running" | "done" | "budget";

/** The result of a run, as plain data. */
export interface RunResult {
  /** The main result in words, such as "No recovery within 22 s". */
  readonly summary: Summary;
  readonly fingerprint: string;
  readonly seed: string;
  readonly engine: string;
  readonly events: number;
  readonly virtualTimeUs: number;
  /** Operations by outcome. `info` includes those in flight, as in the history. */
  readonly operations: RunReport["operations"];
  readonly checks: readonly CheckResult[];
  readonly claims: readonly ClaimResult[];
  /** Metric values, each in its own unit. Null if the run has no value. */
  readonly metrics: Readonly<Record<string, number | null>>;
  /** For each latency or availability metric in `metrics`, the requests that it is computed from. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  /**
   * Whether the system recovers after its last fault. Present for a finished run with a fault and with clients that
   * have a rate or a think time. With `record: "least"`, present only if the scenario or `RunOptions.analyzesRecovery`
   * requests it.
   */
  readonly recovery?: Recovery;
  /**
   * The bottleneck and the feedback loop that keeps it saturated. Present with `EvaluateOptions.diagnoses`, for a
   * finished run under load that has services or a saturated node.
   */
  readonly diagnosis?: Diagnosis;
  /**
   * Requests, errors and latency for each endpoint, measured at its server. Present for a single run, unless it
   * has `run.record: metrics` and no named endpoints. Otherwise, present only if an endpoint or edge metric is requested.
   */
  readonly endpoints?: readonly EndpointTotals[];
  /**
   * Calls, errors and latency for each edge with a finished call, measured at the caller. Present whenever `endpoints`
   * is present.
   */
  readonly edges?: readonly EdgeTotals[];
  /** The utilization and waiters of each pool and local lock. Present with `endpoints`, if the scenario has pools or locks. */
  readonly resources?: readonly ResourceTotals[];
  /** Entries of `faults` that had no effect. */
  readonly skippedFaults: readonly SkippedFault[];
  /** Default checks that were skipped, if any, with the reason. They do not affect the verdict. */
  readonly skippedChecks?: readonly CheckResult[];
  /**
   * For each metric whose value is null, the reason, if known.
   *
   * If the run is unfinished or is part of a parameter search, a metric is listed only if it refers to a time that the
   * run did not reach.
   */
  readonly whyUnknown?: Readonly<Record<string, string>>;
  /** Caveats by metric, such as an assumption behind the value. */
  readonly metricNotes?: Readonly<Record<string, string>>;
  /**
   * The reason for each infinite metric. Present only if the run is part of a parameter search (see
   * `EvaluateOptions.isObjective`).
   */
  readonly whyUnbounded?: Readonly<Record<string, string>>;
  /**
   * Bounds for each metric whose exact value the run does not determine, in the metric's unit. For example, if no
   * leader has been elected after 5s, `time-to-leader` is null in `metrics` and has the bounds [5000, Infinity] in
   * milliseconds.
   *
   * Latency and availability metrics usually have no bounds, and report the requests that they leave out in `coverage`.
   * In a parameter search, they get bounds that account for those requests. Otherwise, the search could favor a setting
   * that looks fast only because its slow requests never finish.
   */
  readonly metricBounds?: Readonly<Record<string, readonly [low: number, high: number]>>;
  /**
   * Request outcomes across all clients. Present only if the run is part of a parameter search (see
   * `EvaluateOptions.isObjective`).
   */
  readonly requests?: Outcomes;
  /**
   * The queues, streams and caches that discarded messages or lost writes. Present only if the run is part of a
   * parameter search (see `EvaluateOptions.isObjective`).
   */
  readonly discards?: readonly Discards[];
  /**
   * The number of updates that the store acknowledged but then dropped, for example in a failover. Omitted if it is
   * zero or was not counted (see `EvaluateOptions.countsDiscarded`).
   */
  readonly discardedWrites?: number;
  /** The worst verdict among checks and claims. It cannot be better than `unknown` if the run exceeded a limit. */
  readonly verdict: Verdict;
  /** The limit that stopped the run, such as `20000000 events`. */
  readonly exceededLimit?: string;
}

/** One execution of a scenario. */
export interface Run {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly cluster: Cluster;
  /** The limit that stopped the run, such as `20000000 events`. */
  readonly exceededLimit: string | undefined;
  advance(limits?: AdvanceLimits): Advance;
  /**
   * Evaluates the run so far. By default, also counts the acknowledged updates that the store discarded
   * (`options.countsDiscarded`), unless the run was created with minimal recording (`record: "least"`).
   */
  result(options?: EvaluateOptions): RunResult;
}

/** The `exceededLimit` reported for a run that `shouldStop` ended. */
export const WALL_TIME = "wall time";

export function createRun(scenario: Scenario, options: RunOptions = {}): Run {
  const seed = options.seed ?? scenario.seed;
  const { used } = options;
  const compiled =
    used?.scenario === scenario
      ? truncateSpec(replan(used.cluster.spec, scenario, seed), options.untilUs)
      : compileUntil(scenario, seed, options.untilUs);
  const isMinimal = options.record === "least" && !requiresSamples(scenario);
  const spec: ClusterSpec = {
    ...compiled,
    sampling: isMinimal ? "recovery" : samplingOf(scenario),
    summedFleets: options.record === "least" ? summedFleetsOf(scenario, compiled.nodes) : [],
    callWindows: compiled.callWindows ?? (options.recordsCalls === true ? [] : undefined),
  };
  const level = traceLevel(scenario, options.trace);
  const recording = shouldRecordHistory(scenario, options.record) ? undefined : countingOnly(scenario, spec);
  const cluster =
    options.from === undefined
      ? Cluster.create(spec, seed, level, {
          ...(used === undefined ? {} : { used: used.cluster }),
          ...(recording === undefined ? {} : { recording }),
        })
      : Cluster.restore(spec, seed, options.from, new Trace(level), recording);
  if (isMinimal && options.analyzesRecovery !== true && !requiresRecovery(scenario)) cluster.samples.stop();
  return new ScenarioRun(scenario, seed, cluster, options.record !== "least");
}

/**
 * Returns the recording options for a caller that needs a complete `RunResult` but draws no charts.
 *
 * If the scenario sets `run.record: metrics`, the options skip the time series that only the web app's charts use, but
 * keep the recovery analysis. They also skip the totals of endpoints and edges, unless a service has named endpoints.
 * Otherwise, the run records its history.
 */
export function singleRunRecording({
  document,
}: Scenario): Pick<RunOptions, "record" | "analyzesRecovery" | "recordsCalls"> {
  if (document.run.record !== "metrics") return { recordsCalls: true };
  const recordsCalls = systemsOf(document).some(
    ({ program, settings }) => program.server?.endpoints?.(settings.options) !== undefined,
  );
  return { record: "least", analyzesRecovery: true, recordsCalls };
}

/** Returns a copy of a finished run that can advance to `untilUs`, within the scenario's limits. The run must have
 * recorded its history.
 */
export function extendRun({ scenario, seed, cluster }: Run, untilUs: number): Run {
  return new ScenarioRun(scenario, seed, copyOf({ cluster, untilUs: cluster.spec.untilUs }, untilUs), false);
}

/** Returns a new run of the same scenario and length with additional faults. It records its history. */
export function createRunWithFaults(
  { scenario, cluster }: Run,
  seed: string,
  faults: readonly PlannedFault[],
): Run {
  const spec = compileUntil(scenario, seed, cluster.spec.untilUs);
  const disturbed = { ...spec, sampling: cluster.spec.sampling, faults: [...spec.faults, ...faults] };
  return new ScenarioRun(scenario, seed, Cluster.create(disturbed, seed, "off"), false);
}

function shouldRecordHistory(scenario: Scenario, record: RunOptions["record"]): boolean {
  if (record === "full") return true;
  if (scenario.document.run.record === "metrics") return false;
  // Record the history by default, or if the scenario needs it. Also record it if there are no clients, because it is
  // then empty and costs nothing.
  return record === undefined || scenario.clients.length === 0 || needsHistory(scenario);
}

/**
 * Returns the trace level to use. Raises `off` to `summary` if one of the scenario's assertions (`claims`) uses
 * `count(…)` to count trace annotations, such as elections. Programs skip some annotations when tracing is off (see
 * `Context.traced`).
 */
function traceLevel({ claims }: Scenario, requested: TraceLevel = "off"): TraceLevel {
  const countsNotes = claims.some(({ expression }) =>
    referencesIn(expression).some(({ name }) => name === "count"),
  );
  return requested === "off" && countsNotes ? "summary" : requested;
}

/**
 * Adapts the compiled `spec` of an earlier run of the same scenario to a new seed, by replacing its fault schedule.
 * This avoids compiling the scenario again.
 */
function replan(spec: ClusterSpec, scenario: Scenario, seed: string): ClusterSpec {
  const isSame = isPlanEmpty(scenario) && spec.untilUs === scenario.untilUs;
  return isSame ? spec : withPlan(spec, scenario, seed);
}

/** Compiles a scenario into a cluster spec that ends no later than `untilUs`. */
export function compileUntil(scenario: Scenario, seed: string, untilUs = Infinity): ClusterSpec {
  return truncateSpec(compile(scenario, seed), untilUs);
}

function truncateSpec(spec: ClusterSpec, untilUs = Infinity): ClusterSpec {
  return untilUs < spec.untilUs ? { ...spec, untilUs } : spec;
}

class ScenarioRun implements Run {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly cluster: Cluster;
  readonly #countsDiscarded: boolean;
  #exceededLimit: string | undefined;

  constructor(scenario: Scenario, seed: string, cluster: Cluster, countsDiscarded: boolean) {
    this.#countsDiscarded = countsDiscarded;
    this.scenario = scenario;
    this.seed = seed;
    this.cluster = cluster;
  }

  get exceededLimit(): string | undefined {
    return this.#exceededLimit;
  }

  advance(limits: AdvanceLimits = {}): Advance {
    if (this.#exceededLimit !== undefined) return "budget";
    const { maxEvents = Infinity, untilUs = Infinity, shouldStop } = limits;
    const { cluster } = this;
    while (cluster.events < maxEvents) {
      const nextCheckAt = Math.min(nextLimitCheck(cluster.events), this.scenario.limits.events);
      const maxWork = nextWorkCheck(cluster);
      const isAtTime = this.#execute(untilUs, Math.min(maxEvents, nextCheckAt), maxWork);
      if (isAtTime && untilUs >= cluster.spec.untilUs) return "done";
      // Check the scenario's resource limits only at predetermined counts of events and work, not whenever this call
      // returns. That way, a run stops at the same event whether the caller advances it in one step or in many.
      if (cluster.events >= nextCheckAt || cluster.work >= maxWork)
        this.#exceededLimit = findExceededLimit(this.scenario, cluster);
      if (shouldStop?.() === true) this.#exceededLimit ??= WALL_TIME;
      if (this.#exceededLimit !== undefined) return "budget";
      if (isAtTime) break;
    }
    return "running";
  }

  result(options: EvaluateOptions = {}): RunResult {
    const { cluster, seed } = this;
    const report = evaluateRun(this.scenario, cluster, {
      countsDiscarded: this.#countsDiscarded,
      ...options,
    });
    const isComplete = report.done && this.#exceededLimit === undefined;
    const virtualTimeUs = isComplete ? cluster.spec.untilUs : (options.pausedAtUs ?? cluster.nowUs);
    const resources = resourceTotalsOf(cluster, virtualTimeUs);
    return {
      summary: report.summary,
      fingerprint: cluster.fingerprint(),
      seed,
      engine: ENGINE,
      events: cluster.events,
      virtualTimeUs,
      operations: report.operations,
      checks: report.checks,
      ...(report.whyUnknown === undefined ? {} : { whyUnknown: report.whyUnknown }),
      ...(report.metricNotes === undefined ? {} : { metricNotes: report.metricNotes }),
      ...(report.whyUnbounded === undefined ? {} : { whyUnbounded: report.whyUnbounded }),
      ...(report.metricBounds === undefined ? {} : { metricBounds: report.metricBounds }),
      ...(report.requests === undefined ? {} : { requests: report.requests }),
      ...(report.discards === undefined ? {} : { discards: report.discards }),
      ...(report.skippedChecks === undefined ? {} : { skippedChecks: report.skippedChecks }),
      claims: report.claims,
      metrics: recordOf(report.metrics),
      coverage: report.coverage,
      ...(report.recovery === undefined ? {} : { recovery: report.recovery }),
      ...(report.diagnosis === undefined ? {} : { diagnosis: report.diagnosis }),
      ...callTotalsOf(cluster),
      ...(resources.length === 0 ? {} : { resources }),
      skippedFaults: findSkippedFaults(this.scenario, seed, cluster),
      ...(report.discarded === undefined ? {} : { discardedWrites: report.discarded }),
      verdict: isComplete ? report.verdict : worstVerdict([report.verdict, "unknown"]),
      ...(this.#exceededLimit === undefined ? {} : { exceededLimit: this.#exceededLimit }),
    };
  }

  /** Returns true if no events remain before `untilUs`. */
  #execute(untilUs: number, maxEvents: number, maxWork: number): boolean {
    try {
      return this.cluster.run(untilUs, maxEvents, maxWork);
    } catch (error) {
      throw toInternalError(error, this.scenario, this.seed, this.cluster);
    }
  }
}

/** Identifies a run and the event in which it was aborted. */
interface AbortedRun {
  readonly file: string;
  readonly set: Scenario["set"];
  readonly seed: string;
  readonly event: number;
  readonly timeUs: number;
}

/** A bug in the simulator or in a program that aborted a run, with the information needed to reproduce it. */
export class InternalError extends Error implements AbortedRun {
  override readonly name: string = "InternalError";
  readonly file: string;
  /** The overrides that were in effect. */
  readonly set: Scenario["set"];
  readonly seed: string;
  /** Index of the event whose handler threw. */
  readonly event: number;
  readonly timeUs: number;
  /** How to reproduce the error: a shell command, or a function call if the library started the run. */
  readonly replay: string;

  constructor(cause: unknown, { file, set, seed, event, timeUs }: AbortedRun, replay: string) {
    const causeMessage = cause instanceof Error ? cause.message : String(cause);
    super(`${causeMessage}\n  in event ${event} at ${timeUs} µs, seed ${seed}\n  replay: ${replay}`, {
      cause,
    });
    this.file = file;
    this.set = set;
    this.seed = seed;
    this.event = event;
    this.timeUs = timeUs;
    this.replay = replay;
  }
}

/** Wraps an error thrown during a run with the current event, time and seed. */
export function toInternalError(
  error: unknown,
  scenario: Scenario,
  seed: string,
  cluster: Cluster,
): InternalError {
  if (error instanceof InternalError) return error;
  const set = withoutOverridden(scenario.set, scenario.params, ["seed"]);
  const run = { file: scenario.file, set, seed, event: cluster.events - 1, timeUs: cluster.nowUs };
  return new InternalError(error, run, replayCommand(scenario, seed));
}

/** Returns the command that runs the scenario with the given seed. */
export function replayCommand(scenario: Pick<Scenario, "file" | "set" | "params">, seed: string): string {
  return `npx lightcone run ${shellQuote(scenario.file)} --seed ${shellQuote(seed)}${formatSettingFlags(scenario)}`;
}

/** Returns a scenario's overrides, except the seed, as `--set` flags that each have a leading space. */
export function formatSettingFlags({ set, params }: Pick<Scenario, "set" | "params">): string {
  return withoutOverridden(set, params, ["seed"])
    .map(([path, value]) => ` --set ${shellQuote(`${path}=${value}`)}`)
    .join("");
}
