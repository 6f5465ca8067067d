import { setImmediate } from "node:timers/promises";
import { Option, type Command } from "commander";
import { formatDuration } from "../../../base/index.ts";
import {
  asMetricErrors,
  CONFIDENCE,
  metricsSetting,
  MAX_EXPERIMENT_RUNS,
  steadyLatencies,
} from "../../../experiments/index.ts";
import {
  countOperations,
  createRun,
  formatCoverage,
  findSkippedFaults,
  isFractionMetric,
  reportedChecks,
  singleRunRecording,
  isDeclaredVariant,
  HEAP_LIMIT,
  LIVELOCK_LIMIT,
  describeStop,
  summarizeRun,
  untriggeredSettings,
  WALL_TIME,
  warningsOf,
  type Advance,
  type CheckResult,
  type EvaluateOptions,
  type SkippedFault,
  type Run,
  type RunOptions as RunSettings,
  type RunResult,
  type Scenario,
  type UntriggeredSetting,
} from "../../../scenario/index.ts";
import { abridge, formatWarnings } from "../../output/abridge.ts";
import { formatDiagnosis } from "./diagnosis.ts";
import { formatEndpoints, formatResources } from "./endpoints.ts";
import { formatViolationCauses } from "./causes.ts";
import { STOP_REASON_TEXT, withCancellation, type Cancellation } from "../../cancellation.ts";
import { checkHeap } from "../../heap-limit.ts";
import { advanceSlice } from "../../output/write-export.ts";
import { EXIT, exitCodeOf, worstExitCode, type ExitCode } from "../../exit-code.ts";
import { jsonOption, metricOption, unusedFlags } from "../../options/common.ts";
import {
  checkMark,
  formatSummary,
  printInputErrors,
  printJson,
  printLine,
  formatThousands,
  formatClaims,
} from "../../output/print.ts";
import { addRunFlags, openRun, type RunFlags } from "../../input/open-run.ts";
import { Progress, RunProgress } from "../../output/progress.ts";
import { describeSteadyState } from "./steady-state.ts";
import { confidenceOption, parsePrecision, integerParser } from "../../options/precision-options.ts";
import { repeatRun } from "./repeat.ts";
import { runScaled } from "./scaled.ts";
import { addScaleOptions, checkScaleFlags, type ScaleFlags } from "../../options/scale-options.ts";
import { warnOnFingerprintMismatch } from "../../input/saved-fingerprint.ts";
import { checkTraceFile, writeTrace } from "./trace-file.ts";
import { addExecutorOptions, type ExecutorFlags } from "../../options/experiment-options.ts";
import { formatTable, formatField } from "../../output/format-table.ts";
import { formatMetric, formatWallTime } from "../../../session/index.ts";
import { digestResult } from "../../results/result-digest.ts";

interface RunOptions extends RunFlags, ExecutorFlags, ScaleFlags {
  readonly metric: readonly string[];
  readonly record?: string;
  readonly json?: boolean;
  readonly trace?: string;
  readonly explain?: boolean;
  readonly steadyState?: boolean;
  readonly seeds?: number;
  readonly precision?: number;
  readonly confidence?: number;
  readonly maxRuns: number;
}

/** Number of events to simulate between checks for a termination signal, such as Ctrl+C. */
const SLICE_EVENTS = 4_000;
/** Wall-clock limit for simulating between two checks for a signal, in milliseconds. */
const SLICE_MS = 50;

/** The value of `RunResult.exceededLimit` when the run was stopped by a signal instead of a limit. */
const INTERRUPTED = "interrupted";

export function defineRun(command: Command, exit: (code: ExitCode) => void): void {
  command.description(
    "Run a scenario and print its verdict, checks, claims, metrics and fingerprint. With --seeds or --precision, run it with many seeds and print means with confidence intervals.",
  );
  addRunFlags(command, "Wall-clock limit; prints partial results")
    .addOption(metricOption())
    .addOption(
      new Option(
        "--record <level>",
        "What to record: `full` keeps every operation; `metrics` keeps only aggregates, for very long runs",
      ).choices(["full", "metrics"]),
    )
    .addOption(jsonOption())
    .option("--explain", "Print the events that led to each violation")
    .option(
      "--steady-state",
      "Estimate the steady-state mean latency with a confidence interval (batch means); adds a pilot run",
    )
    .option("--trace <file>", "Write every event to a .ndjson file, or to a .json file for Perfetto")
    .option("--seeds <n>", "Run with the seeds 1 to n", integerParser(MAX_EXPERIMENT_RUNS, 2))
    .addOption(
      new Option(
        "--precision <percent>",
        "Add seeds until the mean of every metric (or of each --metric) has this relative precision, such as 2%",
      )
        .argParser(parsePrecision)
        .conflicts("seeds"),
    )
    .addOption(confidenceOption())
    .option(
      "--max-runs <n>",
      "Maximum number of runs with --precision",
      integerParser(MAX_EXPERIMENT_RUNS),
      10_000,
    )
    .action(async (file: string, options: RunOptions) => exit(await runOrRepeat(file, options, command)));
  addScaleOptions(command);
  addExecutorOptions(command);
}

async function runOrRepeat(name: string, options: RunOptions, command: Command): Promise<ExitCode> {
  const { seeds, precision, scale, record, set, steadyState } = options;
  const isRepeated = (seeds ?? precision ?? scale) !== undefined;
  const repeatFlag = scale === undefined ? (seeds === undefined ? "--precision" : "--seeds") : "--scale";
  const needsSingleRun = isRepeated && `requires a single run, so it cannot be used with ${repeatFlag}`;
  const unused = unusedFlags(command, {
    confidence:
      scale === undefined
        ? !isRepeated &&
          steadyState !== true &&
          "a single run has no confidence interval; use --seeds or --precision, or --steady-state for the mean latency"
        : "the error of a scaled run has no adjustable confidence level",
    precision:
      scale !== undefined && "to reduce the error of a scaled run, use more --seeds or a larger --scale",
    workers: !isRepeated && "a single run uses one thread; use --seeds or --precision for parallel runs",
    redis: !isRepeated && "a single run cannot be distributed; use --seeds or --precision for parallel runs",
    "max-runs":
      precision === undefined &&
      "only limits the runs of --precision; for a fixed number of runs, use --seeds",
    seed: isRepeated && `the seeds are 1, 2, 3, … with ${repeatFlag}`,
    until: isRepeated && `with ${repeatFlag}, set the duration in the scenario: --set run.until=DURATION`,
    trace: needsSingleRun,
    "steady-state": needsSingleRun,
    explain: needsSingleRun,
  }).concat(checkScaleFlags(command, options));
  if (unused.length > 0) return printInputErrors(unused, options.json === true);
  if (!isRepeated) return withCancellation((cancellation) => run(name, options, cancellation));
  const recorded = record === undefined ? set : [...set, ["run.record", record] as const];
  return (scale === undefined ? repeatRun : runScaled)(name, { ...options, set: recorded });
}

async function run(name: string, options: RunOptions, cancellation: Cancellation): Promise<ExitCode> {
  const json = options.json === true;
  const opened = await cancellation.startUp(() => openRunWithMetrics(name, options));
  if (!opened.ok) return printInputErrors(opened.error, json);
  const { scenario, limits, record, saved } = opened.value;
  const traceProblem = options.trace === undefined ? undefined : checkTraceFile(options.trace);
  if (traceProblem !== undefined) return printInputErrors([traceProblem], json);
  // Print the warnings before the run, so that the user can correct the scenario instead of waiting for a long run.
  const { warnings, simulation } = await cancellation.startUp(() => ({
    warnings: warningsOf(scenario),
    simulation: createRun(scenario, {
      ...limits,
      ...recordingFor(scenario, options),
      trace: options.trace === undefined && options.explain !== true ? "off" : "full",
    }),
  }));
  for (const line of formatWarnings(warnings)) printLine(line, true);
  const { wallMs, outcome } = await complete(simulation, limits.shouldStop, cancellation);
  // Remember whether `--time-limit` expired while the checks and metrics were being computed, so that the exit code can
  // report it. The verdict alone is not enough: it stays `valid` if no check or claim needed the computation that was
  // cut short.
  let isStoppedEarly = false;
  const shouldStop = (): boolean => (isStoppedEarly ||= limits.shouldStop());
  const evaluationStartMs = performance.now();
  const evaluated = await evaluate(
    simulation,
    { ...limits, shouldStop, countsDiscarded: true, diagnoses: true, isVariant: isDeclaredVariant(scenario) },
    cancellation,
  );
  const evaluationMs = wallMsSince(evaluationStartMs);
  const result = evaluated ?? interruptedResult(simulation, outcome === "done");
  const coversWholeRun = outcome === "done" && evaluated !== undefined;
  const untriggered = coversWholeRun ? untriggeredSettings(scenario, simulation.cluster, warnings) : [];
  const confidence = options.confidence ?? CONFIDENCE;
  const steady =
    options.steadyState === true
      ? await steadyLatencies(simulation, confidence, (pilot) =>
          complete(pilot, limits.shouldStop, cancellation),
        )
      : undefined;
  const isComplete = coversWholeRun && !isStoppedEarly && cancellation.why === undefined;
  const digest = traceChangesResult(scenario, options)
    ? {}
    : {
        digest: digestResult([result, steady], isComplete && !(steady !== undefined && limits.shouldStop())),
      };
  const writeError =
    options.trace === undefined
      ? undefined
      : await writeTrace(
          options.trace,
          { run: simulation, outcome, record: { ...record, ...digest } },
          cancellation,
        );
  if (writeError !== undefined) return printInputErrors([writeError], json);
  if (json)
    printJson({
      ...result,
      ...record,
      ...digest,
      warnings,
      untriggered,
      ...(steady === undefined ? {} : { steadyState: steady }),
      wallMs,
    });
  else {
    const causes = (check: CheckResult): string[] =>
      options.explain === true && check.verdict === "invalid" ? formatViolationCauses(simulation, check) : [];
    const steadyStateLines = steady === undefined ? [] : describeSteadyState(steady, confidence);
    printLine(
      [
        describeResult(scenario, result, untriggered, { wallMs, evaluationMs, outcome }, causes),
        ...steadyStateLines,
      ].join("\n"),
      false,
    );
  }
  if (saved !== undefined && coversWholeRun) warnOnFingerprintMismatch(saved, result.fingerprint);
  const isInconclusive = Object.values(steady ?? {}).some(({ kind }) => kind === "inconclusive");
  return worstExitCode(
    exitCodeOf(result.verdict),
    isInconclusive || isStoppedEarly || cancellation.why !== undefined ? EXIT.unknown : EXIT.valid,
  );
}

/**
 * Returns a minimal result for an interrupted run whose history is too large to evaluate within a second. The result
 * has only the totals and the violated invariants.
 */
function interruptedResult({ scenario, seed, cluster }: Run, isSimulated: boolean): RunResult {
  const reachedUs = isSimulated ? cluster.spec.untilUs : cluster.nowUs;
  const hint = isSimulated ? "" : `; --until ${formatDuration(reachedUs)} reproduces the run`;
  const why = `not evaluated after the interruption${hint}`;
  // Evaluate an empty run to list the scenario's checks, claims and metrics.
  const empty = createRun(scenario, { seed, untilUs: cluster.spec.untilUs }).result({
    shouldStop: () => true,
  });
  const checks = empty.checks.map((check): CheckResult => {
    const found = cluster.violations.find(({ invariant }) => invariant === check.name);
    const expected = scenario.violations.includes(check.name) && { expected: "invalid" as const };
    if (found !== undefined)
      return { ...check, ...expected, verdict: "invalid", why: found.message, event: found.event };
    // A name with a slash is an invariant. Invariants are checked during the simulation, so their verdicts stand
    // despite the interruption. All other checks need the evaluation that was skipped, so they become `unknown`.
    if (!check.name.includes("/")) return { ...check, verdict: "unknown", why };
    const reached = isSimulated ? "" : describeStop(reachedUs);
    return { ...check, why: check.why.replace(describeStop(0), reached) };
  });
  const isViolated = checks.some(({ verdict, expected }) => verdict === "invalid" && expected === undefined);
  const names = Object.keys(empty.metrics);
  return {
    summary: summarizeRun({
      checks,
      claims: [],
      requests: { started: 0, succeeded: 0, failed: 0 },
      stoppedEarly: isSimulated
        ? `the simulation reached its end at ${reachedUs / 1e6} s`
        : `at ${reachedUs / 1e6} s of ${cluster.spec.untilUs / 1e6} s`,
      isSimulated,
      isAboutChecks: true,
    }),
    fingerprint: cluster.fingerprint(),
    seed,
    engine: empty.engine,
    events: cluster.events,
    virtualTimeUs: reachedUs,
    operations: countOperations(cluster),
    checks,
    claims: empty.claims.map((claim) => ({ ...claim, found: "no value after the interruption" })),
    metrics: Object.fromEntries(names.map((name) => [name, null])),
    whyUnknown: Object.fromEntries(names.map((name) => [name, why])),
    coverage: {},
    skippedFaults: findSkippedFaults(scenario, seed, cluster),
    verdict: isViolated ? "invalid" : "unknown",
    exceededLimit: INTERRUPTED,
  };
}

/** Returns the minimum recording level that the requested output needs. */
function recordingFor(
  scenario: Scenario,
  { trace, steadyState }: RunOptions,
): Pick<RunSettings, "record" | "analyzesRecovery" | "recordsCalls"> {
  // Trace files and steady-state estimates need individual operations.
  if (trace !== undefined || steadyState === true) return { record: "full", recordsCalls: true };
  return singleRunRecording(scenario);
}

/** Returns whether `--trace`, which is not a recorded flag, makes the run record more than it otherwise would. */
function traceChangesResult(scenario: Scenario, { trace, steadyState }: RunOptions): boolean {
  return trace !== undefined && steadyState !== true && scenario.document.run.record === "metrics";
}

/** Opens a run with the `--record` level applied and the `--metric` metrics added. */
function openRunWithMetrics(name: string, { record, ...others }: RunOptions): ReturnType<typeof openRun> {
  const options =
    record === undefined ? others : { ...others, set: [...others.set, ["run.record", record] as const] };
  const opened = openRun(name, options);
  if (!opened.ok || options.metric.length === 0) return opened;
  const measured = openRun(name, options, [metricsSetting(opened.value.scenario, options.metric)]);
  return measured.ok ? measured : { ok: false, error: asMetricErrors(measured.error, options.metric) };
}

/**
 * Runs the simulation until it ends, exhausts its budget or is interrupted, and displays progress. `wallMs` is the
 * elapsed wall-clock time.
 *
 * @throws HeapLimitError if the run does not fit in the heap.
 */
export async function complete(
  simulation: Run,
  shouldStop: () => boolean,
  cancellation: Cancellation,
): Promise<{ readonly wallMs: number; readonly outcome: Advance }> {
  const progress = new RunProgress();
  const startMs = performance.now();
  let outcome: Advance = "running";
  const { cluster } = simulation;
  while (outcome === "running" && cancellation.why === undefined) {
    checkHeap();
    const { events } = cluster;
    const maxEvents = events - (events % SLICE_EVENTS) + SLICE_EVENTS;
    outcome = advanceSlice(simulation, maxEvents, performance.now() + SLICE_MS, shouldStop);
    if (cluster.events > events) progress.update(cluster);
    await setImmediate();
  }
  if (outcome === "running" && cluster.events > 0) {
    // Finish the remaining events at the current virtual time, so that `--until` can reproduce the run.
    outcome = advanceSlice(
      simulation,
      cluster.events + 5 * SLICE_EVENTS,
      performance.now() + 2 * SLICE_MS,
      shouldStop,
      cluster.nowUs,
    );
  }
  progress.end();
  return { wallMs: wallMsSince(startMs), outcome };
}

function wallMsSince(startMs: number): number {
  return Math.round((performance.now() - startMs) * 10) / 10;
}

/**
 * Computes a run's checks and metrics. If the user presses Ctrl+C or the process receives another termination signal,
 * returns a partial result in which the expensive checks are `unknown`. Returns undefined if even the partial result
 * takes too long to compute.
 */
async function evaluate(
  simulation: Run,
  options: EvaluateOptions,
  cancellation: Cancellation,
): Promise<RunResult | undefined> {
  const progress = new Progress();
  const onProgress: EvaluateOptions["onProgress"] = (name, { nowUs, events }, untilUs) =>
    progress.showStatus(
      `${name}  ${Math.floor(nowUs / 1e6)} s of ${Math.ceil(untilUs / 1e6)} s  ${formatThousands(events)} events`,
    );
  const shouldStop = (): boolean => {
    checkHeap();
    return options.shouldStop?.() === true;
  };
  const full =
    cancellation.why === undefined
      ? await cancellation.runInterruptibly(() => simulation.result({ ...options, shouldStop, onProgress }))
      : undefined;
  progress.end();
  if (full !== undefined) return full;
  const partial = await cancellation.runInterruptibly(() => simulation.result({ shouldStop: () => true }));
  return partial && { ...partial, exceededLimit: INTERRUPTED };
}

/** Formats a skipped fault, such as `! a.yaml:7: crash leader for 3s, at 1ms: REASON`. */
function describeSkippedFault({ line, text, timeUs, why, count }: SkippedFault, file: string): string {
  const times = count === 1 ? "" : ` (${formatThousands(count)} times)`;
  return `! ${file}:${line}: ${text}, at ${formatDuration(timeUs)}: ${why}${times}`;
}

function describeResult(
  { title, file, set, params, variantClaims }: Scenario,
  result: RunResult,
  untriggered: readonly UntriggeredSetting[],
  {
    wallMs,
    evaluationMs,
    outcome,
  }: { readonly wallMs: number; readonly evaluationMs: number; readonly outcome: Advance },
  causes: (check: CheckResult) => string[],
): string {
  const { invoke, ok, fail, info, inFlight } = result.operations;
  const checks = [...reportedChecks(result.checks), ...(result.skippedChecks ?? [])];
  const checkLines = formatTable(
    checks.map((check) => [
      result.skippedChecks?.includes(check) === true ? "– not checked" : checkMark(check),
      `${check.name}${check.why === "" ? "" : `: ${check.why}`}`,
    ]),
  );
  const settings = abridge(
    untriggered,
    ({ setting, evidence }) => `${setting} (${evidence})`,
    ({ evidence }) => evidence,
  );
  return [
    title,
    ...formatSummary(result.summary),
    "",
    formatField("seed", result.seed),
    formatField("fingerprint", result.fingerprint),
    formatField(
      "events",
      `${formatThousands(result.events)} in ${result.virtualTimeUs / 1e6} s of virtual time, simulated in ${formatWallTime(wallMs)}, evaluated in ${formatWallTime(evaluationMs)}`,
    ),
    formatField(
      "operations",
      `${formatThousands(invoke)} invoked: ${formatThousands(ok)} ok, ${formatThousands(fail)} fail, ${formatThousands(info)} info${info === 0 ? "" : " (outcome unknown)"}${inFlight === 0 ? "" : `, of which ${formatThousands(inFlight)} still in flight`}`,
    ),
    ...(result.discardedWrites === undefined
      ? []
      : [
          formatField(
            "discarded",
            `${formatThousands(result.discardedWrites)} acknowledged ${result.discardedWrites === 1 ? "update" : "updates"}, including any that later writes replaced`,
          ),
        ]),
    ...(settings.length === 0
      ? []
      : [formatField("untriggered", settings.map((text) => text.trim()).join(", "))]),
    ...(result.exceededLimit === undefined
      ? []
      : [
          formatField(
            "stopped",
            `${formatStopCause(result.exceededLimit)}${outcome === "done" ? " during the evaluation; the simulation was complete" : ""}`,
          ),
        ]),
    ...section("Diagnosis", formatDiagnosis(result.diagnosis, { file, set, params })),
    ...section(
      "Faults without effect",
      abridge(
        result.skippedFaults,
        (fault) => describeSkippedFault(fault, file),
        ({ why }) => why,
      ),
    ),
    ...section(
      "Checks",
      checks.flatMap((check, index) => [checkLines[index]!, ...causes(check).map((line) => `    ${line}`)]),
    ),
    ...section("Claims", [
      ...formatClaims(result.claims),
      ...expectedViolationHint(result),
      ...(variantClaims.length === 0
        ? []
        : [
            `${variantClaims.length} more, with other settings; to check them, run: lightcone compare ${file}`,
          ]),
    ]),
    ...section("Endpoints", formatEndpoints(result)),
    ...section("Pools and locks", formatResources(result)),
    ...section(
      "Metrics",
      formatTable(
        Object.entries(result.metrics).map(([name, value]) => {
          const note =
            value === null ? explainMissingValue(name, result) : (result.metricNotes?.[name] ?? "");
          const notes = [formatCoverage(result.coverage[name]), note].filter((text) => text !== "");
          return [name, formatRunMetric(name, result), notes.join("; ")];
        }),
      ),
    ),
  ].join("\n");
}

/** Describes the limit or signal that stopped a run. */
export function formatStopCause(limit: string): string {
  if (limit === INTERRUPTED) return STOP_REASON_TEXT.interrupted;
  if (limit === LIVELOCK_LIMIT)
    return `virtual time is not advancing: ${limit}. A repeating event requires a delay greater than 0, and so does a step with a very large \`repeat\``;
  if (limit === HEAP_LIMIT)
    return "a longer run and its evaluation would not fit in the JavaScript heap (--max-old-space-size in NODE_OPTIONS)";
  if (limit === WALL_TIME) return "the wall time limit was reached (--time-limit)";
  const key = limit.includes(" pending events ") ? "run.limits.pendingEventsPerOperation" : "run.limits";
  return `the limit of ${limit} was reached (${key})`;
}

/**
 * Returns a hint that tells the user how to mark a violation as expected, which turns a reproduced outage into a
 * regression test. The hint is shown only if the run has an unexpected violation and all of its claims hold.
 */
function expectedViolationHint({ checks, claims }: RunResult): string[] {
  const violated = checks.find(({ verdict, expected }) => verdict === "invalid" && expected === undefined);
  if (violated === undefined || claims.length === 0 || claims.some(({ verdict }) => verdict !== "valid"))
    return [];
  return [`If the violation is expected, add { ${violated.name}: invalid } under checks.`];
}

/** Returns the value of a metric in a single run, or a dash if it has none. */
export function formatRunMetric(name: string, { metrics }: RunResult): string {
  const value = metrics[name] ?? null;
  return value === null ? "–" : formatMetric(name, value);
}

/** Explains why a run has no value for a metric. */
export function explainMissingValue(
  name: string,
  { whyUnknown, coverage, exceededLimit }: RunResult,
): string {
  if (whyUnknown?.[name] !== undefined) return whyUnknown[name];
  if (exceededLimit !== undefined) return "the run stopped early";
  if (coverage[name]?.requests === 0) return "there were no requests to measure";
  if (coverage[name]?.covered !== 0) return "the run has nothing that this metric measures";
  return isFractionMetric(name) ? "no request completed" : "no request succeeded";
}

function section(heading: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ["", heading, ...lines.map((line) => `  ${line}`)];
}
