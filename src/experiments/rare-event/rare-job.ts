import { err, formatDuration, ok, validateSeed, type InputError, type Result } from "../../base/index.ts";
import type { ClusterSpec } from "../../runtime/index.ts";
import {
  compile,
  createRun,
  dataOf,
  errorInFlag,
  findMetric,
  findSlowCycle,
  type Scenario,
} from "../../scenario/index.ts";
import { formatScenarioYaml, withoutLesson } from "../fuzz/fuzz-target.ts";
import { findHeavyTail, findScheduledChange, findTemporaryLoad } from "../steady-state/stationarity.ts";
import { parseCombination, type SweepSource } from "../sweep/sweep.ts";
import { estimateRareEvent, startRun, type RareEstimate, type RarePath, type RarePlan } from "./flux.ts";
import { listGauges, parseWatchedGauge, type WatchedGauge } from "./watched-gauge.ts";
import { findRareBranch } from "./rare-branch.ts";

/**
 * The parameters of a rare-event search, as plain data.
 *
 * - `gauge`: the quantity to watch, such as `queue-length of orders`.
 * - `baseline`: the value up to which the system is healthy.
 * - `threshold`: the value that counts as the rare event.
 * - `splits`: the number of simulations for each stage of the climb from `baseline` to `threshold`.
 */
export interface RareEventQuery {
  readonly gauge: string;
  readonly baseline: number;
  readonly threshold: number;
  readonly splits: number;
  /** The seed from which all others are derived. Default: the scenario's. */
  readonly seed?: string;
}

/** One unit of work for a `RareRunner`, on any thread. */
export interface RareJob {
  readonly source: SweepSource;
  readonly query: RareEventQuery;
  readonly seed: string;
  /**
   * If present, the job runs `estimateRareEvent`, which also estimates the probability of reaching each of these gauge
   * values. If absent, the job is an ordinary simulation that counts how often the rare event occurs.
   */
  readonly probes?: readonly number[];
}

export type RareJobResult =
  | { readonly kind: "direct"; readonly run: DirectRun }
  | { readonly kind: "splitting"; readonly seed: string; readonly estimate: RareEstimate };

/**
 * Settings that effectively remove a run's time limit and turn off its checks, metrics and claims. The search ends each
 * run itself, based on the gauge that it watches.
 */
const UNBOUNDED_RUN_SETTINGS: SweepSource["set"] = [
  ["run.until", "1000000h"],
  ["checks", "[]"],
  ["metrics", "[]"],
  ["claims", "[]"],
];

/**
 * The scenario paths that `--set` must not change, because a rare-event search replaces them. See
 * `findSettingConflicts`.
 */
export const RESERVED_BY_RARE = Object.fromEntries(
  UNBOUNDED_RUN_SETTINGS.map(([path]) => [
    path,
    "the runs continue until they reach a level, and measure nothing else",
  ]),
);

/** What `RareSearch` needs to know about a scenario. It is plain data, so a worker can prepare it for another thread. */
export interface RareSetup {
  readonly source: SweepSource;
  readonly query: RareEventQuery;
  readonly seed: string;
  /** Why the scenario is not stationary, if it is not. */
  readonly nonstationaryReason: string | undefined;
  /** Describes a distribution whose tail is too heavy for splitting, if there is one. */
  readonly heavyTail: string | undefined;
  /** The metric that measures the time until the event in an ordinary run. It exists only for one gauge of one node. */
  readonly timeUntilMetric: string | undefined;
}

export interface PreparedRare extends RareSetup {
  /**
   * The scenario as the user wrote it, with `--set` overrides applied. The `scenario` field below is the version that
   * the search runs, which may have its time limit, checks, metrics and claims removed.
   */
  readonly written: Scenario;
  /**
   * The scenario that the search runs. If the load and configuration are constant over time (stationary), this is the
   * user's scenario without its time limit, checks, metrics and claims. Otherwise, it is the user's scenario unchanged.
   */
  readonly scenario: Scenario;
  readonly spec: ClusterSpec;
  readonly plan: RarePlan;
}

export function prepareRare(
  source: SweepSource,
  query: RareEventQuery,
): Result<PreparedRare, readonly InputError[]> {
  const seedError = query.seed === undefined ? undefined : validateSeed(query.seed);
  if (seedError !== undefined) return err([flagError("--seed", seedError)]);
  const written = parseCombination(source, []);
  if (!written.ok) return written;
  const nonstationaryReason = findNonstationarity(written.value);
  const endless =
    nonstationaryReason === undefined
      ? parseCombination({ ...source, set: [...source.set, ...UNBOUNDED_RUN_SETTINGS] }, [])
      : written;
  if (!endless.ok) return endless;
  const scenario = endless.value;
  const spec = compile(scenario);
  const { gauge, baseline, threshold, splits } = query;
  const watched = parseWatchedGauge(gauge, spec.nodes);
  if (!watched.ok) return err([errorInFlag("--gauge", watched.error)]);
  if (threshold <= baseline)
    return err([flagError("--threshold", `${threshold} must be greater than --baseline ${baseline}`)]);
  return ok({
    source,
    query,
    seed: query.seed ?? scenario.seed,
    written: written.value,
    scenario,
    spec,
    nonstationaryReason,
    heavyTail: findHeavyTail(scenario),
    timeUntilMetric: timeUntilMetricOf(watched.value, threshold),
    plan: { watched: watched.value, baseline, threshold, splits },
  });
}

/** Returns the gauges that a rare-event search can watch, or the reason that the search does not apply. */
export function findRareGauges(scenario: Scenario): Result<readonly string[], string> {
  const reason = findNonstationarity(scenario);
  if (reason !== undefined) return err(`The load and the configuration must be constant, but ${reason}.`);
  const gauges = listGauges(compile(scenario).nodes);
  return gauges.length === 0 ? err("The scenario has no gauge, such as a queue length.") : ok(gauges);
}

function findNonstationarity(scenario: Scenario): string | undefined {
  // The search is valid only if the load and configuration never change. It simulates past the scenario's `run.until`,
  // so clients that stop sending after that time are a change too. To detect them, give `findTemporaryLoad` a scenario
  // that never ends.
  return (
    findScheduledChange(scenario) ??
    findTemporaryLoad({ ...scenario, untilUs: Infinity }) ??
    findGradualChange(scenario) ??
    findReseed(scenario)
  );
}

function timeUntilMetricOf({ expression, nodes }: WatchedGauge, threshold: number): string | undefined {
  if (expression.kind !== "reference" || nodes.length !== 1) return undefined;
  const metric = `time-until ${expression.target}`;
  return findMetric(metric) === undefined ? undefined : `${metric} >= ${threshold} of ${nodes[0]!}`;
}

function flagError(file: string, problem: string): InputError {
  return { file, line: 0, column: 0, problem };
}

/** Finds a fault that keeps changing the system even if it starts at time 0. */
function findGradualChange({ document }: Scenario): string | undefined {
  const index = document.faults.findIndex(
    (fault) => !fault.disabled && ("reshard" in fault || ("deploy" in fault && fault.shadow === undefined)),
  );
  return index < 0 ? undefined : `\`faults[${index}]\` changes the system gradually`;
}

function findReseed(scenario: Scenario): string | undefined {
  return compile(scenario).faults.some(({ fault }) => fault.do === "reseed")
    ? 'a "reseed" fault gives all runs the same random numbers'
    : undefined;
}

/**
 * Returns the text of a scenario that reproduces the rare event. It starts with `seed`, and has a `reseed` fault for
 * each time at which the search switched the run to another seed. It omits the checks, claims and metrics of the
 * original, which describe a run with another seed and length.
 */
export function rareScenarioText(
  { written, nonstationaryReason }: PreparedRare,
  { seed, reseeds, reachedUs }: RarePath,
): string {
  const data = withoutLesson(dataOf(written.text));
  // Normally, end the run 1 to 2 seconds after the rare event. A scenario with scheduled changes, such as faults or
  // load steps, keeps its original duration, so that all of those changes still fall within the run.
  const until = formatDuration(
    nonstationaryReason === undefined ? Math.ceil(reachedUs / 1e6 + 1) * 1e6 : written.untilUs,
  );
  const faults = [
    ...((data["faults"] ?? []) as readonly object[]),
    ...reseeds.map((one) => ({ at: formatDuration(one.atUs), reseed: one.seed })),
  ];
  return formatScenarioYaml({
    ...data,
    faults,
    seed,
    run: { ...(data["run"] as object), until },
    checks: [],
  });
}

/** Runs jobs sequentially. The scenario is parsed again only when the source or the query changes. */
export class RareRunner {
  #key = "";
  #prepared: PreparedRare | undefined;

  /**
   * Executes a job, which is either an ordinary simulation or a call to `estimateRareEvent`.
   *
   * @param shouldStop - Ends an ordinary simulation early, with a partial result, by returning true. It has no effect
   *   on `estimateRareEvent`.
   */
  run({ source, query, seed, probes }: RareJob, shouldStop = (): boolean => false): RareJobResult {
    const key = JSON.stringify([source, query]);
    if (this.#prepared === undefined || key !== this.#key) {
      const prepared = prepareRare(source, query);
      if (!prepared.ok) throw new Error(prepared.error[0]!.problem);
      [this.#key, this.#prepared] = [key, prepared.value];
    }
    const { spec, plan } = this.#prepared;
    return probes === undefined
      ? { kind: "direct", run: observeDirectly(this.#prepared, seed, shouldStop) }
      : { kind: "splitting", seed, estimate: estimateRareEvent(spec, plan, seed, probes) };
  }
}

/**
 * Statistics from simulating the scenario normally, without the checkpoints that `estimateRareEvent` uses to speed up
 * rare events.
 *
 * They describe a gauge that the user chose, such as a queue length. In the field names, "level" is the gauge's value,
 * and "baseline" is its highest healthy value. An "excursion" is one period above the baseline.
 */
export interface DirectRun {
  /** The simulated time, summed over all runs. */
  readonly durationUs: number;
  /**
   * The part of `durationUs` during which the watched gauge (such as a queue length) was at or below
   * `RarePlan.baseline`, the highest value that counts as healthy.
   */
  readonly timeAtBaselineUs: number;
  readonly excursions: number;
  /** For each run in which the watched gauge reached the threshold (the rare event), the time at which it first did. */
  readonly hitsUs: readonly number[];
  readonly maxLevel: number;
  /**
   * How often the gauge (such as a queue length) reached a few high values. For example, `{ level: 40, count: 5 }`
   * means that it climbed from its healthy range to 40 or more on 5 occasions.
   *
   * The values are chosen from the peaks of these climbs:
   *
   * - The highest peak, and the 5th, 20th and 100th highest.
   * - The highest peak plus 1, or the threshold if that is lower.
   */
  readonly peaks: readonly { readonly level: number; readonly count: number }[];
  /**
   * A message about a random event that is too rare for this simulation to sample well, such as a downstream call with
   * a very low `probability`. Undefined if there is none. See `findRareBranch`.
   */
  readonly rareBranch: string | undefined;
  /** Describes a periodic effect, such as rare pauses or a long TTL, that is too slow for splitting to observe. */
  readonly slowCycle?: string | undefined;
  /**
   * How to reproduce the rare event: the seed of the first simulation run, and the time at which the event occurred in
   * it. Undefined if it did not occur in that run.
   */
  readonly path: RarePath | undefined;
  /**
   * Set if the simulation was stopped early, for example by a time limit. It then has too little data to show whether
   * `estimateRareEvent` is valid for this scenario.
   */
  readonly isPartial?: true;
}

const EVENTS_PER_SPLIT = 10_000;
/**
 * Ordinary simulation (without splitting) stops once the rare event has occurred in this many runs. That is enough to
 * estimate the mean time until the event to about ±6%.
 */
const MAX_HITS = 1_000;
/**
 * Each rise of the watched gauge above its healthy range has a peak value. The result reports the highest peak and the
 * 5th, 20th and 100th highest.
 */
const PEAK_RANKS = [1, 5, 20, 100];
/** Number of events in the sample run from which `findRareBranch` estimates how often each random event occurs. */
const BRANCH_SAMPLE_EVENTS = 10_000;

/**
 * Simulates the scenario normally, and records how high the watched gauge (such as a queue length) rises. It has a
 * budget of `plan.splits * EVENTS_PER_SPLIT` events.
 *
 * A run ends when the gauge reaches `plan.threshold`, because the system may never recover from that. New runs with new
 * seeds then follow until the budget is spent. A scenario whose load or configuration changes over time gets only one
 * run, because the search cannot estimate a steady rate for it.
 */
function observeDirectly(
  { scenario, spec, plan, nonstationaryReason }: PreparedRare,
  seed: string,
  shouldStop: () => boolean,
): DirectRun {
  const { baseline, threshold, splits } = plan;
  const maxEvents = splits * EVENTS_PER_SPLIT;
  const heights: number[] = [];
  const hitsUs: number[] = [];
  let [events, durationUs, timeAtBaselineUs, maxLevel] = [0, 0, 0, 0];
  let isPartial = false;
  const hasBudget = (): boolean => events < maxEvents && !(isPartial ||= shouldStop());
  for (let isRunning = true; isRunning;) {
    const runSeed = hitsUs.length === 0 ? seed : `${seed}.0.${hitsUs.length}`;
    const { cluster, levelOf } = startRun(spec, plan, runSeed);
    let height = baseline;
    for (let previousUs = 0; height < threshold && hasBudget() && cluster.step(); events++) {
      const level = Math.min(levelOf(), threshold);
      if (height === baseline) timeAtBaselineUs += cluster.nowUs - previousUs;
      else if (level <= baseline) heights.push(height);
      height = level <= baseline ? baseline : Math.max(height, level);
      maxLevel = Math.max(maxLevel, level);
      previousUs = cluster.nowUs;
    }
    durationUs += cluster.nowUs;
    if (height > baseline) heights.push(height);
    if (height === threshold) hitsUs.push(cluster.nowUs);
    isRunning = height === threshold && nonstationaryReason === undefined && hitsUs.length < MAX_HITS;
  }

  heights.sort((one, other) => other - one);
  // Count how often the watched gauge reached each of its highest peaks (`PEAK_RANKS`). The search later compares these
  // counts with the predictions of `estimateRareEvent`. Also include a value that was never reached. For example, if
  // the highest peak is 40, a prediction that 41 is reached often must be wrong.
  const levels = new Set([
    Math.min(threshold, maxLevel + 1),
    ...PEAK_RANKS.flatMap((rank) => heights[rank - 1] ?? []),
  ]);
  const peaks = Array.from(levels, (level) => ({ level, count: heights.lastIndexOf(level) + 1 }));
  const [reachedUs] = hitsUs;
  const path = reachedUs === undefined ? undefined : { seed, reseeds: [], reachedUs };
  const observed = {
    durationUs,
    timeAtBaselineUs,
    excursions: heights.length,
    hitsUs,
    maxLevel,
    peaks,
    path,
  };
  if (isPartial) return { ...observed, rareBranch: undefined, isPartial };
  const untilUs = Math.ceil(durationUs * Math.min(1, BRANCH_SAMPLE_EVENTS / Math.max(1, events)));
  const sample = createRun(scenario, { seed, record: "full", untilUs });
  sample.advance({ maxEvents: 10 * BRANCH_SAMPLE_EVENTS });
  // Each `estimateRareEvent` call observes normal operation only until the gauge has left its healthy range `splits`
  // times, so it could miss a slower cycle.
  const slowCycle = findSlowCycle(scenario, (durationUs * splits) / Math.max(1, heights.length))?.description;
  return { ...observed, slowCycle, rareBranch: findRareBranch(sample, "extreme", durationUs) };
}
