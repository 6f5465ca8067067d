import type { InputError, Result } from "../../base/index.ts";
import { err, formatDuration, ok, recordOf } from "../../base/index.ts";
import {
  advanceToVerdict,
  clientGroupsOf,
  findParam,
  formatPath,
  columnsOf,
  delayClaim,
  findSettingConflicts,
  firstSkippedEntry,
  hasLoadEnded,
  isOpenEnded,
  knownMetric,
  limitsCount,
  parseScenario,
  scaleScenario,
  varyScenario,
  withoutOverridden,
  type EarlyVerdict,
  type SkippedFaultEntry,
  type Param,
  type ParseOptions,
  type Run,
  type RunResult,
  type RunScale,
  type Scenario,
} from "../../scenario/index.ts";
import { prefixOf, resumeRun, SharedPrefixes, type Prefix } from "./shared-prefixes.ts";

/** The settings of one run: scenario paths or parameter names, with their values as text. */
export type SweepSet = readonly (readonly [path: string, value: string])[];

/**
 * The varied parameters and their values. Those marked `together` have equally many values and advance in lockstep,
 * like the coordinates of a sample. The rest form a Cartesian product.
 */
export type Variations = readonly (readonly [
  path: string,
  values: readonly string[],
  together?: "together",
])[];

/** A scenario to run many times. It includes the text because workers have no file access. */
export interface SweepSource {
  readonly file: string;
  readonly text: string;
  /** Settings for every run, applied before the varied ones. */
  readonly set: SweepSet;
  /** The scale of the current job. See `SweepJob.scale`. */
  readonly scale?: RunScale | undefined;
}

/**
 * Maps the scenario path `seed` to the reason that `--set` must not change it: every experiment chooses the seeds of
 * its runs. See `findSettingConflicts`.
 */
export const RESERVED_SEED = {
  seed: "the experiment chooses the seed of each run (in a sweep, see --seeds)",
};

/** One run of a sweep. */
export interface SweepJob {
  /** The job's index among all runs. Rows are reported in this order. */
  readonly index: number;
  readonly seed: string;
  readonly set: SweepSet;
  /**
   * Set if the run belongs to a search, such as `threshold` or `optimize`, which tests a user-supplied condition in
   * each run. Such a run differs in these ways:
   *
   * - It is evaluated more strictly. For example, failed requests can count as infinitely slow (see
   *   `EvaluateOptions.isObjective`).
   * - If it ends before the system has recovered or settled, it is repeated with a longer duration.
   * - If it only tests `recovered`, it can end as soon as the verdict is established (see `advanceToVerdict`).
   *
   * The condition is passed in as the scenario's only claim, or else as its first metric.
   */
  readonly isSearch?: true;
  /**
   * Requests a run that lasts `LONG_RUN_FACTOR` times the scenario's duration. A `threshold` or `optimize` search uses
   * such runs to verify its conclusion. The verdicts are returned in `SweepRow.longRun`, which is absent if the user's
   * condition cannot be evaluated over the longer duration.
   */
  readonly isLong?: true;
  /** Requests a scaled run. The values in `set` are full-size figures. See `scaleScenario`. */
  readonly scale?: RunScale;
}

/** The outcome of one run, as plain data. */
export interface SweepRow {
  readonly index: number;
  readonly set: SweepSet;
  readonly seed: string;
  readonly fingerprint: string;
  readonly events: number;
  readonly metrics: RunResult["metrics"];
  /**
   * For each latency and availability metric, the number of requests that started and the number that the metric's
   * value is based on. Absent if there is no such metric.
   */
  readonly coverage?: RunResult["coverage"];
  /** The reason for each null metric, if known. */
  readonly whyUnknown?: RunResult["whyUnknown"];
  /**
   * For each metric whose value is Infinity, the reason, such as overload. Present only in the runs of a `threshold` or
   * `optimize` search.
   */
  readonly whyUnbounded?: RunResult["whyUnbounded"];
  /** The bounds of each metric whose value is censored in this run. */
  readonly metricBounds?: RunResult["metricBounds"];
  /**
   * Request outcomes across all clients. Present only in the runs of a `threshold` or `optimize` search, not in those
   * of a plain sweep. If the run ended early, they are extrapolated to its full duration.
   */
  readonly requests?: RunResult["requests"];
  /**
   * The queues, streams and caches that discarded messages or lost writes. Present only in the runs of a `threshold` or
   * `optimize` search.
   */
  readonly discards?: RunResult["discards"];
  /** The verdict of each check. */
  readonly verdicts: Readonly<Record<string, string>>;
  /**
   * The verdict of each claim. The key is the claim's description, with a number added if several claims have the same
   * description.
   */
  readonly claims: Readonly<Record<string, string>>;
  /** The overall verdict as in `RunResult`, which accounts for claims and limits. */
  readonly verdict: RunResult["verdict"];
  /** The limit that stopped the run. */
  readonly exceededLimit?: string;
  /**
   * The first entry of `faults` that had no effect. Absent if every entry had an effect, or if the run stopped early.
   */
  readonly skippedFault?: SkippedFaultEntry;
  /**
   * In a `threshold` or `optimize` search, text that explains this run's verdict on the user's condition. It gives the
   * measured values, or the reason that the run could not tell whether the condition holds.
   */
  readonly evidence?: string;
  /**
   * Describes a backlog, such as a queue, that kept growing in a run that met the user's condition. This warns of an
   * overload that the condition does not measure. Present only in a `threshold` or `optimize` search.
   */
  readonly growingBacklog?: string;
  /**
   * A `threshold` or `optimize` search repeats a run with a later end if the system had not settled. This is the
   * duration of the repeated run, such as `60s`. Absent if the run was not repeated.
   */
  readonly extendedTo?: string;
  /**
   * The duration that the scenario specifies, even if this run was repeated with a longer one. Present only in a
   * `threshold` or `optimize` search, and only if the duration is not one of the varied parameters.
   */
  readonly untilUs?: number;
  readonly longRun?: LongRun;
  /**
   * Explains why a requested extra-long run (`SweepJob.isLong`) gave no usable verdict. For example, the run exceeded a
   * limit, or the clients stopped sending before its end.
   */
  readonly longRunSkipped?: string;
}

/**
 * The result of an extra-long run, with which a `threshold` or `optimize` search verifies its conclusion. The run lasts
 * `LONG_RUN_FACTOR` times the scenario's duration and has two verdicts on the user's condition:
 *
 * - `whole` covers the entire run.
 * - `last` covers only the run's final part, which is as long as the scenario's own duration.
 */
export interface LongRun {
  readonly untilUs: number;
  readonly whole: ClaimVerdict;
  readonly last: ClaimVerdict;
}

type JobResult = RunResult & { readonly skippedFault: SkippedFaultEntry | undefined };

type ClaimVerdict = RunResult["claims"][number]["verdict"];

/** Searches and studies check their conclusions with runs that last this many times the scenario's duration. */
export const LONG_RUN_FACTOR = 10;

/** Returns the settings that make a run `LONG_RUN_FACTOR` times as long, together with the load that ends when it does. */
export function longRunSettings({ document, untilUs }: Scenario): SweepSet {
  const paths = clientGroupsOf(document).flatMap(({ path, workload }) =>
    (workload as { until?: number }).until === untilUs ? formatPath([...path, "until"]) : [],
  );
  return ["run.until", ...paths].map((path) => [path, formatDuration(LONG_RUN_FACTOR * untilUs)]);
}

/**
 * In a `threshold` or `optimize` search, a run can end before the system has recovered or settled. The run is then
 * repeated with each of these multiples of the scenario's duration, until one gives a verdict.
 */
const EXTENSIONS = [2, 8];

/**
 * Returns errors for varied settings that overlap each other or name the seed. Overlap with `source.set` is allowed,
 * because in the web app it holds the sliders' values, which varied settings replace.
 */
export function findVariedConflicts(source: SweepSource, varied: readonly string[]): InputError[] {
  return findSettingConflicts({ ...source, set: [] }, { varied, reserved: RESERVED_SEED });
}

/** Returns the settings in `set` that remain in effect when an experiment varies `varied`. */
export function constantSettings(
  set: SweepSet,
  params: readonly Param[],
  varied: readonly string[],
): SweepSet {
  return withoutOverridden(set, params, [...varied, "seed"]);
}

/** Returns the duration of an experiment's runs, or undefined if it is among the `varied` parameters and paths. */
export function fixedDurationUs(
  { params, untilUs }: Pick<Scenario, "params" | "untilUs">,
  varied: readonly string[],
): number | undefined {
  const paths = varied.map((key) => findParam(params, key)?.path ?? key);
  return paths.includes("run.until") ? undefined : untilUs;
}

/** Returns the number of combinations of values. */
export function countCombinations(vary: Variations): number {
  const first = vary.findIndex(([, , together]) => together !== undefined);
  return vary.reduce(
    (count, [, values, together], index) =>
      together === undefined || index === first ? count * values.length : count,
    1,
  );
}

/**
 * Returns the combination at `index`, which must be less than `countCombinations(vary)`. The last parameter varies
 * fastest.
 */
export function combinationAt(vary: Variations, index: number): SweepSet {
  let rest = index;
  let point: number | undefined;
  return vary
    .toReversed()
    .map(([path, values, together]) => {
      if (together !== undefined && point !== undefined) return [path, values[point]!] as const;
      const at = rest % values.length;
      rest = Math.floor(rest / values.length);
      if (together !== undefined) point = at;
      return [path, values[at]!] as const;
    })
    .reverse();
}

/** Returns all combinations of the varied parameters' values. The last parameter varies fastest. */
export function combinationsOf(vary: Variations): SweepSet[] {
  return Array.from({ length: countCombinations(vary) }, (_, index) => combinationAt(vary, index));
}

/**
 * Returns the jobs with indexes in [from, until). A sweep runs every combination with every seed, and seeds vary
 * fastest.
 */
export function planSweep(
  vary: Variations,
  seeds: readonly string[],
  from = 0,
  until = countCombinations(vary) * seeds.length,
): SweepJob[] {
  const jobs: SweepJob[] = [];
  let set: SweepSet = [];
  for (let index = from; index < until; index++) {
    const seed = index % seeds.length;
    if (index === from || seed === 0) set = combinationAt(vary, (index - seed) / seeds.length);
    jobs.push({ index, seed: seeds[seed]!, set });
  }
  return jobs;
}

/**
 * Parses the scenario with one combination of values. If the combination has several settings, errors mention it as a
 * possible cause.
 */
export function parseCombination(
  { text, file, set: common }: SweepSource,
  set: SweepSet,
  options: Pick<ParseOptions, "readLesson"> = {},
): Result<Scenario, readonly InputError[]> {
  const parsed = parseScenario(text, file, { ...options, set: [...common, ...set] });
  if (parsed.ok || set.length < 2) return parsed;
  const values = set.map(([path, value]) => `${path}=${value}`).join(" ");
  return err(parsed.error.map((error) => ({ ...error, problem: `${error.problem} (with ${values})` })));
}

/** The scenario that `parseVariant` last read. Jobs arrive with copies of their source, so it is compared by value. */
let latest:
  | { readonly source: SweepSource; readonly parsed: ReturnType<typeof parseCombination> }
  | undefined;

/** Like `parseCombination`, but parses the text only once for many combinations. See `varyScenario`. */
export function parseVariant(source: SweepSource, set: SweepSet): Result<Scenario, readonly InputError[]> {
  const { scale } = source;
  if (scale !== undefined) {
    const full = parseVariant({ ...source, scale: undefined }, set);
    return full.ok ? scaleScenario(full.value, scale) : full;
  }
  if (latest === undefined || !isSameSource(latest.source, source))
    latest = { source, parsed: parseCombination(source, []) };
  const variant = latest.parsed.ok ? varyScenario(latest.parsed.value, set) : undefined;
  return variant === undefined ? parseCombination(source, set) : ok(variant);
}

/** Runs jobs in order, parsing the scenario once per combination of values. */
export function runJobs(
  source: SweepSource,
  jobs: readonly SweepJob[],
): Result<SweepRow[], readonly InputError[]> {
  const runner = new JobRunner();
  const rows: SweepRow[] = [];
  for (const job of jobs) {
    const row = runner.run(source, job);
    if (!row.ok) return row;
    rows.push(row.value);
  }
  return ok(rows);
}

/** Runs jobs sequentially and caches the most recently parsed scenario. */
export class JobRunner {
  #source: SweepSource | undefined;
  #set: SweepSet = [];
  #scenario: Scenario | undefined;
  #claimNames: readonly string[] = [];
  /** The previous run, whose memory is reused. */
  #run: Run | undefined;
  #prefixes = new SharedPrefixes();

  run(unscaled: SweepSource, job: SweepJob): Result<SweepRow, readonly InputError[]> {
    const source = job.scale === undefined ? unscaled : { ...unscaled, scale: job.scale };
    const scenario = this.#read(source, job.set);
    if (!scenario.ok) return scenario;
    return ok(
      job.isSearch === true
        ? this.#runSearchJob(source, scenario.value, job)
        : this.#toRow(job, this.#execute(scenario.value, job)),
    );
  }

  #runSearchJob(source: SweepSource, scenario: Scenario, job: SweepJob): SweepRow {
    const untilUs = fixedDurationUs(
      scenario,
      job.set.map(([path]) => path),
    );
    if (untilUs === undefined) return this.#decide(source, scenario, job, []);
    const { claims } = scenario;
    const isLong = job.isLong === true && claims.length > 0 && isOpenEnded(claims[0]!);
    const long = isLong ? this.#runLonger(source, scenario, job, LONG_RUN_FACTOR) : undefined;
    if (long === undefined) return { ...this.#decide(source, scenario, job, EXTENSIONS), untilUs };
    const skip = (longRunSkipped: string): SweepRow => ({
      ...this.#decide(source, scenario, job, []),
      untilUs,
      longRunSkipped,
    });
    if (typeof long === "string") return skip(long);
    if (hasLoadEnded(this.#run!.cluster, untilUs)) return skip("the load ends before the run does");
    const { result, evidence, extendedTo } = long;
    const [whole, last] = [result.claims[0]!, result.claims[1]!];
    if (whole.verdict === "invalid" && last.verdict === "valid" && limitsCount(claims[0]!.expression))
      return skip("the condition limits a count, which grows with the length of the run");
    const longRun = { untilUs: LONG_RUN_FACTOR * untilUs, whole: whole.verdict, last: last.verdict };
    return { ...this.#toRow(job, { ...result, claims: [whole] }), evidence, extendedTo, untilUs, longRun };
  }

  /**
   * Executes one run of a `threshold` or `optimize` search and evaluates the user's condition.
   *
   * If the run ends too early for a verdict, for example while the system is still recovering, it is repeated with a
   * longer duration. `factors` lists the multiples of the duration to try.
   *
   * If a 10 s run is repeated for 80 s, the condition is evaluated twice, and both verdicts must agree:
   *
   * - Over all 80 s. This alone could mislead, because averages and counts depend on the duration.
   * - Over the last 10 s. This alone could miss earlier events.
   */
  #decide(source: SweepSource, scenario: Scenario, job: SweepJob, factors: readonly number[]): SweepRow {
    const first = this.#execute(scenario, job);
    let undecided: Pick<SweepRow, "evidence" | "extendedTo"> = { evidence: evidenceOf(first) };
    for (const factor of needsLongerRun(first) ? factors : []) {
      const longer = this.#runLonger(source, scenario, job, factor, prefixOf(this.#run!));
      if (longer === undefined) break;
      if (typeof longer === "string")
        return { ...this.#toRow(job, first), ...undecided, evidence: `${undecided.evidence}; ${longer}` };
      const { result, evidence, extendedTo } = longer;
      const verdicts = new Set(result.claims.map(({ verdict }) => verdict));
      const isUndecided = verdicts.has("unknown") || (verdicts.size === 0 && needsLongerRun(result));
      if (!isUndecided && verdicts.size < 2) {
        // Take the verdict from the longer run (`result`), but the metrics from the original run (`first`). `optimize`
        // compares metrics across runs, which is fair only if the runs have the same duration. Recovery metrics are the
        // exception, and come from the longer run.
        const sources = scenario.metrics.map(
          ({ name, text }) => [text, knownMetric(name)!.readsRecovery ? result : first] as const,
        );
        const metrics = recordOf(sources.map(([text, run]) => [text, run.metrics[text] ?? null]));
        const metricBounds = recordOf(
          sources.flatMap(([text, run]) =>
            run.metricBounds?.[text] ? [[text, run.metricBounds[text]] as const] : [],
          ),
        );
        const claims = result.claims.slice(0, 1);
        const decided = { ...first, metrics, metricBounds, claims, skippedFault: result.skippedFault };
        return { ...this.#toRow(job, decided), evidence, extendedTo };
      }
      undecided = {
        extendedTo,
        evidence: isUndecided
          ? evidence
          : `the result depends on the length of the run: ${evidence}. Give the metric a time span with from= and to=`,
      };
    }
    return { ...this.#toRow(job, first), ...undecided };
  }

  /**
   * Repeats a run with `factor` times its duration.
   *
   * `result.claims` has two verdicts on the user's condition. For example, if a 10 s run is repeated for 80 s, the
   * first verdict covers all 80 s. The second covers only the last 10 s, so that its averages and counts are comparable
   * to those of the original run.
   *
   * @param shorter - The end of the job's previous run, from which this one resumes if it can.
   * @returns The result, a message if the run stopped early, or undefined if the scenario is invalid with the longer
   *   duration.
   */
  #runLonger(source: SweepSource, { untilUs }: Scenario, job: SweepJob, factor: number, shorter?: Prefix) {
    const extendedTo = formatDuration(factor * untilUs);
    const longer = parseVariant(source, [...job.set, ["run.until", extendedTo]]);
    if (!longer.ok) return undefined;
    const claims = longer.value.claims.flatMap((claim) => [claim, delayClaim(claim, (factor - 1) * untilUs)]);
    const result = this.#execute({ ...longer.value, claims }, job, shorter);
    if (result.exceededLimit !== undefined)
      return `a run of ${extendedTo} exceeds the limit of ${result.exceededLimit} (see run.limits)`;
    const [whole, last] = result.claims;
    const finalWindowNote =
      last?.found === whole?.found ? "" : `; in its last ${formatDuration(untilUs)}, ${last!.found}`;
    return {
      result,
      extendedTo,
      evidence: `in a run of ${extendedTo}, ${evidenceOf(result)}${finalWindowNote}`,
    };
  }

  #execute(scenario: Scenario, job: SweepJob, shorter?: Prefix): JobResult {
    const used = isWorthReusing(this.#run) ? this.#run : undefined;
    this.#run = undefined;
    const options = {
      seed: job.seed,
      // A search that compares or minimizes a metric needs the recovery analysis to detect growing backlogs, which the
      // metric may hide. The two cases appear in the scenario as follows:
      // - A comparison, such as `metric(latency p99) < 50`, is an entry in `scenario.claims`.
      // - With a boolean condition such as `recovered`, the metric to minimize is the second entry in
      //   `scenario.metrics`.
      analyzesRecovery: job.isSearch === true && (scenario.claims.length > 0 || scenario.metrics.length > 1),
      ...(used === undefined ? {} : { used }),
    };
    // A run that may end early uses no prefix of another job. Its end would depend on the jobs that preceded it.
    const mayEndEarly = canEndEarly(scenario, job);
    const run =
      mayEndEarly || shorter !== undefined
        ? resumeRun(scenario, options, shorter)
        : this.#prefixes.runToEnd(scenario, options);
    this.#run = run;
    const early = mayEndEarly ? advanceToVerdict(run) : undefined;
    if (early === undefined) while (run.advance() === "running");
    const evaluated = run.result({ isObjective: job.isSearch === true });
    const result = early === undefined ? evaluated : withEarlyVerdict(evaluated, early);
    const skippedFault =
      result.exceededLimit === undefined ? firstSkippedEntry(run.cluster, result.skippedFaults) : undefined;
    return { ...result, skippedFault };
  }

  #toRow({ index, set, seed }: SweepJob, result: JobResult): SweepRow {
    const { fingerprint, events, metrics, coverage, checks, claims, verdict, exceededLimit, whyUnbounded } =
      result;
    const growingBacklog = claims[0]?.growingBacklog;
    const row = {
      index,
      set,
      seed,
      fingerprint,
      events,
      metrics,
      ...(Object.keys(coverage).length === 0 ? {} : { coverage }),
      ...(result.whyUnknown === undefined ? {} : { whyUnknown: result.whyUnknown }),
      ...(whyUnbounded === undefined ? {} : { whyUnbounded }),
      ...(Object.keys(result.metricBounds ?? {}).length === 0 ? {} : { metricBounds: result.metricBounds }),
      ...(result.requests === undefined ? {} : { requests: result.requests }),
      ...(result.discards === undefined ? {} : { discards: result.discards }),
      verdicts: recordOf(checks.map((check) => [check.name, check.verdict])),
      claims: Object.fromEntries(claims.map((claim, at) => [this.#claimNames[at]!, claim.verdict])),
      verdict,
      ...(growingBacklog === undefined ? {} : { growingBacklog }),
      ...(result.skippedFault === undefined ? {} : { skippedFault: result.skippedFault }),
    };
    return exceededLimit === undefined ? row : { ...row, exceededLimit };
  }

  #read(source: SweepSource, set: SweepSet): Result<Scenario, readonly InputError[]> {
    if (this.#scenario !== undefined && isSameSource(this.#source!, source) && isSameSet(this.#set, set))
      return ok(this.#scenario);
    const parsed = parseVariant(source, set);
    if (!parsed.ok) return parsed;
    if (this.#source !== undefined && !isSameSource(this.#source, source))
      this.#prefixes = new SharedPrefixes();
    this.#source = source;
    this.#set = set;
    this.#scenario = parsed.value;
    this.#claimNames = columnsOf(parsed.value)
      .filter(({ kind }) => kind === "claim")
      .map(({ name }) => name);
    return parsed;
  }
}

/** Returns whether a job's only result is whether the system recovers, given as much time as it needs. */
function canEndEarly(scenario: Scenario, { isSearch, set }: SweepJob): boolean {
  const { checks, claims, metrics } = scenario;
  return (
    isSearch === true &&
    checks.length + claims.length === 0 &&
    metrics.map(({ text }) => text).join() === "recovered" &&
    fixedDurationUs(
      scenario,
      set.map(([path]) => path),
    ) !== undefined
  );
}

/** Completes the result of a run that ended early. */
function withEarlyVerdict(partial: RunResult, early: EarlyVerdict): RunResult {
  const { whyUnknown: _, ...result } = partial;
  const recovered = Number(early.recovery.kind === "recovered");
  return { ...result, ...early, metrics: { recovered }, verdict: "valid" };
}

/**
 * Returns whether this run ended too early to tell if the search condition holds, so that a longer run might give a
 * verdict.
 */
function needsLongerRun({ claims: [claim], recovery }: RunResult): boolean {
  const isRecovering = recovery?.kind === "inconclusive" && recovery.needsLongerRun;
  return claim?.isUnconfirmed === true || (isRecovering && (claim?.verdict ?? "unknown") === "unknown");
}

function evidenceOf({ exceededLimit, claims: [claim], metrics, recovery }: RunResult): string {
  if (exceededLimit !== undefined) return `the run stopped early, at its limit of ${exceededLimit}`;
  if (claim !== undefined) return claim.found;
  if (recovery !== undefined && recovery.kind !== "recovered") return recovery.reason;
  const [name, value] = Object.entries(metrics)[0] ?? ["the condition", null];
  return value === null
    ? `${name} has no value in this scenario`
    : `${name} is ${value === Infinity ? "unbounded" : value}`;
}

function isSameSource(a: SweepSource, b: SweepSource): boolean {
  return (
    a === b ||
    (a.text === b.text &&
      a.file === b.file &&
      isSameSet(a.set, b.set) &&
      a.scale?.size === b.scale?.size &&
      a.scale?.load === b.scale?.load)
  );
}

function isSameSet(a: SweepSet, b: SweepSet): boolean {
  return (
    a === b ||
    (a.length === b.length &&
      a.every(([path, value], index) => path === b[index]![0] && value === b[index]![1]))
  );
}

const MAX_REUSED_EVENTS = 100_000;

/** Reuse pays off only for short runs, and it keeps the earlier run in memory during the next one. */
function isWorthReusing(run: Run | undefined): boolean {
  return run !== undefined && run.exceededLimit === undefined && run.cluster.events <= MAX_REUSED_EVENTS;
}
