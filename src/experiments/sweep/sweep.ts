import type { InputError, Result } from "../../base/index.ts";
import { err, formatDuration, ok, recordOf } from "../../base/index.ts";
import {
  columnsOf,
  createRun,
  delayClaim,
  findSettingConflicts,
  firstMissedEntry,
  hasLoadEnded,
  isOpenEnded,
  knownMetric,
  limitsCount,
  parseScenario,
  withoutOverridden,
  type MissedEntry,
  type Param,
  type ParseOptions,
  type Run,
  type RunResult,
  type Scenario,
} from "../../scenario/index.ts";

/** Settings of one run: paths of the document, or names of its parameters, with their values as text. */
export type SweepSet = readonly (readonly [path: string, value: string])[];

/**
 * Parameters that vary, each with all its values. Those marked `together` go through their values side by side, as the points of a sample
 * do, and have the same number of them; all others are combined with each other.
 */
export type Variations = readonly (readonly [
  path: string,
  values: readonly string[],
  together?: "together",
])[];

/** A scenario to run many times. Its text travels to workers, which have no files. */
export interface SweepSource {
  readonly file: string;
  readonly text: string;
  /** Settings of every run, applied before those that vary. */
  readonly set: SweepSet;
}

/** For `findSettingConflicts`: every experiment chooses the seeds of its runs. */
export const RESERVED_SEED = {
  seed: "the experiment chooses the seed of each run (in a sweep, see --seeds)",
};

/** One run of a sweep. */
export interface SweepJob {
  /** Its index among all runs: rows are given in this order. */
  readonly index: number;
  readonly seed: string;
  readonly set: SweepSet;
  /**
   * Set by searches, whose scenario has the condition as its only claim or first metric. Claim and metrics are evaluated as objectives
   * (`JudgeOptions.isObjective`), and a run that ends during a recovery or another transient is repeated with a later end.
   */
  readonly isSearch?: true;
  /** In a search: the run is `LONG_RUN` times as long, and the row has `longRun` if the condition can be evaluated in such a run. */
  readonly isLong?: true;
}

/** Jobs of one scenario, as they travel to whoever runs them. */
export interface SweepTask {
  readonly source: SweepSource;
  readonly jobs: readonly SweepJob[];
}

/** The outcome of one run. Plain data. */
export interface SweepRow {
  readonly index: number;
  readonly set: SweepSet;
  readonly seed: string;
  readonly fingerprint: string;
  readonly events: number;
  readonly metrics: RunResult["metrics"];
  /** By metric, for latencies and availabilities: the requests that the value is computed from. Absent if there is no such metric. */
  readonly coverage?: RunResult["coverage"];
  /** By metric, why it has no value, if the reason is known. */
  readonly whyUnknown?: RunResult["whyUnknown"];
  /** In a search: by metric, why its value is infinite. */
  readonly whyUnbounded?: RunResult["whyUnbounded"];
  /** By metric, the range of a value that the run only bounds. */
  readonly metricBounds?: RunResult["metricBounds"];
  /** In a search: the outcomes of the requests of all clients. */
  readonly requests?: RunResult["requests"];
  /** In a search: the queues, streams and caches that discarded messages or lost writes. */
  readonly discards?: RunResult["discards"];
  /** Of each check. */
  readonly verdicts: Readonly<Record<string, string>>;
  /** Of each claim, by the name of its column: its text, numbered where another has the same. */
  readonly claims: Readonly<Record<string, string>>;
  /** Of the whole run, claims and budget included, as `RunResult` has it. */
  readonly verdict: RunResult["verdict"];
  /** The budget that ran out. */
  readonly budget?: string;
  /** Absent if every entry of `faults` had an effect, or if the run stopped early. */
  readonly missedFault?: MissedEntry;
  /** In a search: what the condition was evaluated on, or why the run does not decide it. */
  readonly evidence?: string;
  /** In a search, if the condition holds: describes a backlog that keeps growing and that the condition does not measure. */
  readonly growingBacklog?: string;
  /** In a search: the end of a run that had to be extended, as a value of `run.until`. */
  readonly extendedTo?: string;
  /** In a search that does not vary it: the duration of the scenario. */
  readonly untilUs?: number;
  readonly longRun?: LongRun;
  /** Why a job with `isLong` has no `longRun`, such as an exceeded budget or a load that had ended. */
  readonly longRunSkipped?: string;
}

/** The verdicts on a search's condition in a long run: over all of it, and over a last time span as long as the scenario's duration. */
export interface LongRun {
  readonly untilUs: number;
  readonly whole: ClaimVerdict;
  readonly last: ClaimVerdict;
}

type JobResult = RunResult & { readonly missedFault: MissedEntry | undefined };

type ClaimVerdict = RunResult["claims"][number]["verdict"];

/** The multiple of a scenario's duration with which a search checks its conclusion. */
const LONG_RUN = 10;

/** Multiples of a scenario's duration with which a search repeats a run that ends during a recovery or another transient. */
const EXTENSIONS = [2, 8];

/** Finds varied settings that overlap or name the seed. They may replace `source.set`, which in the web app holds the sliders' values. */
export function findVariedConflicts(source: SweepSource, varied: readonly string[]): InputError[] {
  return findSettingConflicts({ ...source, set: [] }, { varied, reserved: RESERVED_SEED });
}

/** Returns the settings of `set` that reach the runs of an experiment that varies `varied`. */
export function heldSettings(set: SweepSet, params: readonly Param[], varied: readonly string[]): SweepSet {
  return withoutOverridden(set, params, [...varied, "seed"]);
}

/** Returns the duration of the runs of an experiment, µs; undefined if it is among the `varied` parameters and paths. */
export function fixedDurationUs(
  { params, untilUs }: Pick<Scenario, "params" | "untilUs">,
  varied: readonly string[],
): number | undefined {
  const paths = varied.map((key) => params.find(({ name }) => name === key)?.path ?? key);
  return paths.includes("run.until") ? undefined : untilUs;
}

/** The number of combinations of values. */
export function countCombinations(vary: Variations): number {
  const first = vary.findIndex(([, , together]) => together !== undefined);
  return vary.reduce(
    (count, [, values, together], index) =>
      together === undefined || index === first ? count * values.length : count,
    1,
  );
}

/** The combination with this index, 0 ≤ `index` < `countCombinations(vary)`; the last parameter varies fastest. */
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

/** All combinations, in their order. */
export function combinationsOf(vary: Variations): SweepSet[] {
  return Array.from({ length: countCombinations(vary) }, (_, index) => combinationAt(vary, index));
}

/** The jobs `from` ≤ index < `until` of a sweep: every combination with every seed; seeds vary fastest. */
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

/** Reads the scenario with one combination of values; an error names the combination where it may be the cause. */
export function readCombination(
  { text, file, set: common }: SweepSource,
  set: SweepSet,
  options: Pick<ParseOptions, "readLesson"> = {},
): Result<Scenario, readonly InputError[]> {
  const parsed = parseScenario(text, file, { ...options, set: [...common, ...set] });
  if (parsed.ok || set.length < 2) return parsed;
  const values = set.map(([path, value]) => `${path}=${value}`).join(" ");
  return err(parsed.error.map((error) => ({ ...error, problem: `${error.problem} (with ${values})` })));
}

/** Runs jobs in order, and reads the scenario once for each combination of values. */
export function runJobs(
  source: SweepSource,
  jobs: readonly SweepJob[],
): Result<SweepRow[], readonly InputError[]> {
  return new JobRunner().run(source, jobs);
}

/** Runs jobs one after another. The scenario that was read last is kept for the next ones. */
export class JobRunner {
  #source: SweepSource | undefined;
  #set: SweepSet = [];
  #scenario: Scenario | undefined;
  #claimNames: readonly string[] = [];
  /** The last run: its memory is used again. */
  #run: Run | undefined;

  /** The rows of the jobs in order: of all of them, or of at least one when `shouldStop` says so between two runs. */
  run(
    source: SweepSource,
    jobs: readonly SweepJob[],
    shouldStop: () => boolean = () => false,
  ): Result<SweepRow[], readonly InputError[]> {
    const rows: SweepRow[] = [];
    for (const job of jobs) {
      if (rows.length > 0 && shouldStop()) break;
      const scenario = this.#read(source, job.set);
      if (!scenario.ok) return scenario;
      rows.push(
        job.isSearch === true
          ? this.#runSearchJob(source, scenario.value, job)
          : this.#toRow(job, this.#execute(scenario.value, job)),
      );
    }
    return ok(rows);
  }

  #runSearchJob(source: SweepSource, scenario: Scenario, job: SweepJob): SweepRow {
    const untilUs = fixedDurationUs(
      scenario,
      job.set.map(([path]) => path),
    );
    if (untilUs === undefined) return this.#decide(source, scenario, job, []);
    const { claims } = scenario;
    const isLong = job.isLong === true && claims.length > 0 && isOpenEnded(claims[0]!);
    const long = isLong ? this.#runLonger(source, scenario, job, LONG_RUN) : undefined;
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
    const longRun = { untilUs: LONG_RUN * untilUs, whole: whole.verdict, last: last.verdict };
    return { ...this.#toRow(job, { ...result, claims: [whole] }), evidence, extendedTo, untilUs, longRun };
  }

  /**
   * Evaluates the condition. While a recovery, a transient or unfinished requests leave it open, the run is repeated with the given
   * multiples of its duration. A longer run is judged as a whole, and over a last time span as long as the original run. Both must
   * agree: the whole run dilutes averages and inflates counts, and the last span misses earlier events.
   */
  #decide(source: SweepSource, scenario: Scenario, job: SweepJob, factors: readonly number[]): SweepRow {
    const first = this.#execute(scenario, job);
    let open: Pick<SweepRow, "evidence" | "extendedTo"> = { evidence: evidenceOf(first) };
    for (const factor of needsLongerRun(first) ? factors : []) {
      const longer = this.#runLonger(source, scenario, job, factor);
      if (longer === undefined) break;
      if (typeof longer === "string")
        return { ...this.#toRow(job, first), ...open, evidence: `${open.evidence}; ${longer}` };
      const { result, evidence, extendedTo } = longer;
      const verdicts = new Set(result.claims.map(({ verdict }) => verdict));
      const isOpen = verdicts.has("unknown") || (verdicts.size === 0 && needsLongerRun(result));
      if (!isOpen && verdicts.size < 2) {
        // Costs are only comparable at the original duration, except for those that describe the recovery.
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
        const decided = { ...first, metrics, metricBounds, claims, missedFault: result.missedFault };
        return { ...this.#toRow(job, decided), evidence, extendedTo };
      }
      open = {
        extendedTo,
        evidence: isOpen
          ? evidence
          : `the result depends on the length of the run: ${evidence}. Give the metric a time span with from= and to=`,
      };
    }
    return { ...this.#toRow(job, first), ...open };
  }

  /**
   * Repeats a run with a multiple of its duration. If the condition is a claim, the result has it twice: over the whole run and over its
   * last span. Returns undefined if that run is invalid, and the reason if it stops early.
   */
  #runLonger(source: SweepSource, { untilUs }: Scenario, job: SweepJob, factor: number) {
    const extendedTo = formatDuration(factor * untilUs);
    const longer = readCombination(source, [...job.set, ["run.until", extendedTo]]);
    if (!longer.ok) return undefined;
    const claims = longer.value.claims.flatMap((claim) => [claim, delayClaim(claim, (factor - 1) * untilUs)]);
    const result = this.#execute({ ...longer.value, claims }, job);
    if (result.budget !== undefined)
      return `a run of ${extendedTo} exceeds the budget of ${result.budget} (see run.limits)`;
    const [whole, last] = result.claims;
    const inLast =
      last?.found === whole?.found ? "" : `; in its last ${formatDuration(untilUs)}, ${last!.found}`;
    return { result, extendedTo, evidence: `in a run of ${extendedTo}, ${evidenceOf(result)}${inLast}` };
  }

  #execute(scenario: Scenario, job: SweepJob): JobResult {
    const used = this.#run;
    const run = createRun(scenario, {
      seed: job.seed,
      trace: "off",
      record: "least",
      // An objective depends on the backlogs, and so does a cost, which is a further metric.
      analyzesRecovery: job.isSearch === true && (scenario.claims.length > 0 || scenario.metrics.length > 1),
      ...(used === undefined ? {} : { used }),
    });
    this.#run = run;
    while (run.advance({ maxEvents: Infinity }) === "running");
    const result = run.result({ isObjective: job.isSearch === true });
    const missedFault =
      result.budget === undefined ? firstMissedEntry(run.cluster, result.missedFaults) : undefined;
    return { ...result, missedFault };
  }

  #toRow({ index, set, seed }: SweepJob, result: JobResult): SweepRow {
    const { fingerprint, events, metrics, coverage, checks, claims, verdict, budget, whyUnbounded } = result;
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
      ...(result.missedFault === undefined ? {} : { missedFault: result.missedFault }),
    };
    return budget === undefined ? row : { ...row, budget };
  }

  #read(source: SweepSource, set: SweepSet): Result<Scenario, readonly InputError[]> {
    if (this.#scenario !== undefined && isSameSource(this.#source!, source) && isSameSet(this.#set, set))
      return ok(this.#scenario);
    const parsed = readCombination(source, set);
    if (!parsed.ok) return parsed;
    this.#source = source;
    this.#set = set;
    this.#scenario = parsed.value;
    this.#claimNames = columnsOf(parsed.value)
      .filter(({ kind }) => kind === "claim")
      .map(({ name }) => name);
    return parsed;
  }
}

/** Whether a longer run may decide a condition that this one leaves open. */
function needsLongerRun({ claims: [claim], recovery }: RunResult): boolean {
  const isRecovering = recovery?.kind === "inconclusive" && recovery.needsLongerRun;
  return claim?.isUnconfirmed === true || (isRecovering && (claim?.verdict ?? "unknown") === "unknown");
}

function evidenceOf({ budget, claims: [claim], metrics, recovery }: RunResult): string {
  if (budget !== undefined) return `the run stopped early, at its budget of ${budget}`;
  if (claim !== undefined) return claim.found;
  if (recovery !== undefined && recovery.kind !== "recovered") return recovery.reason;
  const [name, value] = Object.entries(metrics)[0] ?? ["the condition", null];
  return value === null
    ? `${name} has no value in this scenario`
    : `${name} is ${value === Infinity ? "unbounded" : value}`;
}

function isSameSource(a: SweepSource, b: SweepSource): boolean {
  return a === b || (a.text === b.text && a.file === b.file && isSameSet(a.set, b.set));
}

function isSameSet(a: SweepSet, b: SweepSet): boolean {
  return (
    a === b ||
    (a.length === b.length &&
      a.every(([path, value], index) => path === b[index]![0] && value === b[index]![1]))
  );
}
