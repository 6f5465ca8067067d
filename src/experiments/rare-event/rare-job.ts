import { err, formatDuration, ok, type InputError, type Result } from "../../base/index.ts";
import type { ClusterSpec } from "../../runtime/index.ts";
import { compile, dataOf, errorInFlag, type Scenario } from "../../scenario/index.ts";
import { formatScenarioYaml } from "../fuzz/format-scenario.ts";
import { withoutLesson } from "../fuzz/fuzz-target.ts";
import { findScheduledChange, findTemporaryLoad } from "../steady-state/stationarity.ts";
import { parseCombination, type SweepSource } from "../sweep/sweep.ts";
import { observeDirectly, type DirectRun } from "./direct-run.ts";
import { estimateRareEvent, type RareEstimate, type RarePath, type RarePlan } from "./flux.ts";
import { parseWatchedGauge } from "./watched-gauge.ts";

/**
 * The parameters of a rare-event search, as plain data: the gauge expression, its baseline and target values, and the
 * number of runs to split off at each intermediate value.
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
  /** For a splitting estimate, the intermediate levels for which it also reports a rate. Absent for the direct run. */
  readonly probes?: readonly number[];
}

export type RareJobResult =
  | { readonly kind: "direct"; readonly run: DirectRun }
  | { readonly kind: "splitting"; readonly seed: string; readonly estimate: RareEstimate };

/** Settings for runs that end only when a level is reached and that measure nothing else. */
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

export interface PreparedRare {
  readonly source: SweepSource;
  readonly query: RareEventQuery;
  readonly seed: string;
  /** The scenario as written, with the settings applied. */
  readonly written: Scenario;
  /** The scenario to run: extended indefinitely if it is stationary, otherwise as written. */
  readonly scenario: Scenario;
  readonly spec: ClusterSpec;
  readonly plan: RarePlan;
  /** Why the scenario is not stationary, if it is not. */
  readonly nonstationaryReason: string | undefined;
}

export function prepareRare(
  source: SweepSource,
  query: RareEventQuery,
): Result<PreparedRare, readonly InputError[]> {
  const written = parseCombination(source, []);
  if (!written.ok) return written;
  // The runs continue past `run.until`, so a load that ends at any time is temporary.
  const nonstationaryReason =
    findScheduledChange(written.value) ??
    findTemporaryLoad({ ...written.value, untilUs: Infinity }) ??
    findReseed(written.value);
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
  return ok({
    source,
    query,
    seed: query.seed ?? scenario.seed,
    written: written.value,
    scenario,
    spec,
    nonstationaryReason,
    plan: { watched: watched.value, baseline, threshold, splits },
  });
}

function findReseed(scenario: Scenario): string | undefined {
  return compile(scenario).faults.some(({ fault }) => fault.do === "reseed")
    ? 'a "reseed" fault gives all runs the same random numbers'
    : undefined;
}

/**
 * Returns the text of a scenario that reproduces the rare event, using the given seed and reseeds. It omits the checks,
 * claims and metrics of the original, which describe a run with another seed and length.
 */
export function rareScenarioText(
  { written, nonstationaryReason }: PreparedRare,
  { seed, reseeds, reachedUs }: RarePath,
): string {
  const data = withoutLesson(dataOf(written.text));
  // A scenario that is not stationary keeps its original duration, because it may schedule events up to that time.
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
   * Executes a job.
   *
   * @param shouldStop - Polled during the direct run, which returns a partial result once it is true.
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
