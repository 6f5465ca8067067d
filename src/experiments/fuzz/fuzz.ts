import { err, ok, type Result } from "../../base/index.ts";
import type { Experiment, ExperimentProgress } from "../experiment.ts";
import {
  EMPTY_COVERAGE,
  mergeCoverage,
  runCampaign,
  type CampaignJob,
  type CampaignResult,
  type FuzzCoverage,
  type FuzzFinding,
} from "./campaign.ts";
import { PROGRESS, type TrialRunner } from "./run-trial.ts";
import { reduce, type Failure, type ShrinkJob } from "./shrink-failure.ts";
import type { FuzzTarget } from "./fuzz-target.ts";

export interface FuzzPlan {
  readonly target: FuzzTarget;
  readonly seed: string;
  /** Maximum number of runs. Default: unlimited. */
  readonly runs?: number;
  /** Whether to continue after the first failure. */
  readonly keepsGoing?: boolean;
}

/** A unit of work for a worker thread, as plain data. */
export type FuzzJob = { readonly campaign: CampaignJob } | { readonly reduce: ShrinkJob };
export type FuzzJobResult = { readonly campaign: CampaignResult } | { readonly reduced: Failure };

export function runFuzzJob(job: FuzzJob, runner: TrialRunner): FuzzJobResult {
  return "campaign" in job
    ? { campaign: runCampaign(job.campaign, runner) }
    : { reduced: reduce(job.reduce, runner) };
}

export interface FuzzResult {
  readonly runs: number;
  readonly events: number;
  /**
   * The failures, each shrunk to a minimal scenario. If one minimal scenario violates several properties, it is
   * reported as one failure.
   */
  readonly failures: readonly Failure[];
  /** A failure that was found but not shrunk because time ran out. */
  readonly unfinished?: FuzzFinding;
  readonly coverage: FuzzCoverage;
  /**
   * Pairs of fault kind and message type, such as `crash × AppendEntries`, for which such a message was delivered or
   * dropped while such a fault was active.
   */
  readonly coincidences: readonly string[];
  /**
   * `count` is the number of distinct coarse cluster states reached (see `abstractState`). `recent` is how many of them
   * were first reached in the last `recentRuns` runs, which are roughly the last quarter of the search.
   */
  readonly states: { readonly count: number; readonly recent: number; readonly recentRuns: number };
}

/** Number of runs in a campaign, which is a batch of runs with the same fault kinds and traffic. */
const TRIALS_PER_CAMPAIGN = 16;
/** Maximum number of runs spent shrinking one failure. */
const MAX_SHRINK_RUNS = 2_000;

/**
 * Searches for a run that violates a scenario's properties. The result depends only on the plan: campaign results are
 * processed in order, and failures are shrunk one at a time.
 */
export class Fuzzer implements Experiment<FuzzJob, FuzzJobResult> {
  readonly isPipelined = true;
  readonly #plan: FuzzPlan;
  readonly #outOfOrder = new Map<number, CampaignResult>();
  /** Violations waiting to be shrunk. The first is in progress if `#isShrinking` is set. */
  readonly #findings: FuzzFinding[] = [];
  readonly #failures: Failure[] = [];
  #isShrinking = false;
  #started = 0;
  #taken = 0;
  #runs = 0;
  #events = 0;
  #coverage = EMPTY_COVERAGE;
  readonly #coincidences = new Set<string>();
  readonly #states = new Set<string>();
  /** The cumulative numbers of runs and of distinct cluster states, recorded after each batch of runs (campaign). */
  readonly #growth = [{ runs: 0, states: 0 }];

  constructor(plan: FuzzPlan) {
    this.#plan = plan;
  }

  get progress(): ExperimentProgress {
    return { runs: this.#runs, expected: this.#plan.runs ?? Infinity };
  }

  /** Returns one job, or none if the search is finished or must wait for a result. */
  next(): FuzzJob[] {
    const { seed, target, runs = Infinity } = this.#plan;
    const [finding] = this.#findings;
    if (finding !== undefined && !this.#isShrinking) {
      this.#isShrinking = true;
      return [{ reduce: { finding, requiredChecks: target.requiredChecks, maxRuns: MAX_SHRINK_RUNS } }];
    }
    const trials = Math.min(TRIALS_PER_CAMPAIGN, runs - this.#started * TRIALS_PER_CAMPAIGN);
    if (trials <= 0 || this.#hasEnough()) return [];
    return [{ campaign: { index: this.#started++, seed, trials, target } }];
  }

  take(results: readonly FuzzJobResult[]): void {
    for (const result of results)
      if ("reduced" in result) this.#addFailure(result.reduced);
      else this.#takeCampaign(result.campaign);
  }

  result(): FuzzResult {
    const [unfinished] = this.#findings;
    const early = this.#growth[Math.floor((this.#growth.length - 1) * 0.75)]!;
    return {
      runs: this.#runs,
      events: this.#events,
      failures: this.#failures,
      ...(unfinished === undefined ? {} : { unfinished }),
      coverage: this.#coverage,
      coincidences: Array.from(this.#coincidences).sort(),
      states: {
        count: this.#states.size,
        recent: this.#states.size - early.states,
        recentRuns: this.#runs - early.runs,
      },
    };
  }

  #takeCampaign(result: CampaignResult): void {
    this.#outOfOrder.set(result.index, result);
    for (
      let next = this.#outOfOrder.get(this.#taken);
      next !== undefined;
      next = this.#outOfOrder.get(this.#taken)
    ) {
      this.#outOfOrder.delete(this.#taken++);
      if (this.#hasEnough()) continue;
      this.#addCoverage(next);
      this.#findings.push(...next.findings.filter(({ property }) => !this.#isKnown(property)));
    }
  }

  #addCoverage({ runs, events, coverage, coincidences, states }: CampaignResult): void {
    this.#runs += runs;
    this.#events += events;
    this.#coverage = mergeCoverage(this.#coverage, coverage);
    for (const pair of coincidences) this.#coincidences.add(pair);
    for (const state of states) this.#states.add(state);
    this.#growth.push({ runs: this.#runs, states: this.#states.size });
  }

  #addFailure(failure: Failure): void {
    this.#isShrinking = false;
    this.#failures.push(failure);
    const rest = this.#findings.splice(0).slice(1);
    this.#findings.push(...rest.filter(({ property }) => !this.#isKnown(property)));
  }

  /**
   * Returns whether any failure in `#failures`, the shrunk failures found so far, violates the property. The fuzzer
   * uses this to report each property only once.
   */
  #isKnown(property: string): boolean {
    return this.#failures.some(({ properties }) => properties.includes(property));
  }

  #hasEnough(): boolean {
    return this.#plan.keepsGoing !== true && this.#failures.length + this.#findings.length > 0;
  }
}

/** Returns the names of the properties that fuzzing checks, or an error message if there are none. */
export function propertiesToFuzz({
  requiredChecks,
  workload,
  skippedChecks,
}: FuzzTarget): Result<readonly string[], string> {
  const properties = [...requiredChecks, ...(workload === undefined ? [] : [PROGRESS])];
  if (properties.length > 0) return ok(properties);
  const skipped = skippedChecks.map(([check, why]) => `${check} is not checked: ${why}`);
  return err(["there is no property to check; list one under `checks`", ...skipped].join("; "));
}

/**
 * Returns the reason why a search that found no failure is inconclusive, such as a check that gave no verdict in any
 * run. Returns undefined if the search is conclusive.
 */
export function whyInconclusive(
  { runs, coverage }: FuzzResult,
  checked: readonly string[],
): string | undefined {
  if (runs === 0) return "no run finished";
  const unchecked = checked.filter((name) => coverage.undecided[name] === runs);
  // A check that never gave a verdict makes the search inconclusive, unless it is an invariant (a name with a slash).
  // Every invariant of a program is enabled by default, so it is normal for some not to apply with the chosen options.
  // However, at least one check or invariant must have given a verdict.
  const isMissing = unchecked.length === checked.length || unchecked.some((name) => !name.includes("/"));
  return isMissing ? `no run gave a verdict on ${unchecked.join(", ")}` : undefined;
}
