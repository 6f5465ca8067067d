import { faultMessagePairs } from "../../scenario/index.ts";
import { kindsFor } from "./draw-faults.ts";
import { branchTrial, drawCampaign, drawTrial, type Campaign } from "./draw-trial.ts";
import { FuzzRandom } from "./random.ts";
import { confirmStuck, stuckFinding } from "./stuck.ts";
import { ReactiveNemesis } from "./reactive-nemesis.ts";
import { expectViolation, PROGRESS } from "./properties.ts";
import { BranchPoints, type BranchPoint } from "./branch-points.ts";
import { trialViolations, TrialRunner, type PropertyViolation, type Trial } from "./run-trial.ts";
import type { RawScenario, FuzzTarget } from "./fuzz-target.ts";
import { mergeCoverage, EMPTY_COVERAGE, trialCoverage, type FuzzCoverage } from "./coverage.ts";

/**
 * A fuzzing campaign: a batch of randomly generated runs (trials) with the same fault kinds and traffic. The job is
 * plain data and fully determines its result.
 */
export interface CampaignJob {
  readonly index: number;
  readonly seed: string;
  readonly trials: number;
  readonly target: FuzzTarget;
}

export interface CampaignResult {
  readonly index: number;
  readonly runs: number;
  readonly events: number;
  /** The first violation of each property. */
  readonly findings: readonly FuzzFinding[];
  readonly coverage: FuzzCoverage;
  /** The coarse cluster states reached (see `abstractState`). */
  readonly states: readonly string[];
  /** The pairs of fault kind and message type that coincided in the first trial, such as `crash × AppendEntries`. */
  readonly coincidences: readonly string[];
}

/**
 * Fraction of a campaign's trials that run from the start. The others resume from a checkpoint of an earlier trial,
 * taken in a rarely visited state.
 */
const FROM_START_FRACTION = 0.4;

/**
 * Fraction of campaigns that inject faults in reaction to state changes (see `ReactiveNemesis`) instead of at
 * preplanned times.
 */
const REACTIVE_FRACTION = 0.5;
/**
 * Number of events between checks for a state change, in a trial that injects faults reactively. It is small so that
 * faults start while messages are in flight.
 */
const REACTIVE_OBSERVE_INTERVAL = 2;

/** A violation and the scenario that reproduces it. */
export interface FuzzFinding extends PropertyViolation {
  /**
   * The scenario as a regression test. It expects the violation, so its verdict is `valid` as long as the violation
   * reproduces.
   */
  readonly data: RawScenario;
}

export function runCampaign(
  { index, seed, trials, target: fullTarget }: CampaignJob,
  runner: TrialRunner,
): CampaignResult {
  const random = new FuzzRandom(seed, `campaign ${index}`);
  const target = random.chance(0.5) ? { ...fullTarget, ...fullTarget.smaller } : fullTarget;
  const campaign = drawCampaign(target, kindsFor(target.replicas.length), random);
  const isReactive = target.replicas.length > 1 && random.chance(REACTIVE_FRACTION);
  const branchPoints = new BranchPoints(campaign.faultPeriodUs);
  const states = new Set<string>();
  const findings = new Map<string, FuzzFinding>();
  let events = 0;
  let coverage = EMPTY_COVERAGE;
  let coincidences: readonly string[] = [];
  let trial = 0;
  while (trial < trials && findings.size === 0) {
    trial++;
    const context = { target, campaign, trial, random, runner };
    const branchPoint =
      !isReactive && trial > trials * FROM_START_FRACTION ? branchPoints.pick(random) : undefined;
    const { data, run } = isReactive
      ? runReactiveTrial(context, states)
      : runPlannedTrial(context, branchPoints, branchPoint);
    if (run === undefined) throw new Error(`a trial is not a valid scenario: ${JSON.stringify(data)}`);
    events += run.result.events - (branchPoint?.checkpoint.events ?? 0);
    coverage = mergeCoverage(coverage, trialCoverage(run));
    if (trial === 1) coincidences = faultMessagePairs(run.cluster);
    for (const violation of trialViolations(run)) {
      if (findings.has(violation.property)) continue;
      const { property } = violation;
      const confirmed = property === PROGRESS ? confirmStuck(data, runner) : data;
      if (confirmed === undefined) continue;
      const saved = expectViolation(confirmed, property);
      findings.set(property, property === PROGRESS ? stuckFinding(saved) : { ...violation, data: saved });
    }
  }
  for (const state of branchPoints.states) states.add(state);
  const found = Array.from(findings.values());
  return { index, runs: trial, events, findings: found, coverage, states: Array.from(states), coincidences };
}

interface TrialContext {
  readonly target: FuzzTarget;
  readonly campaign: Campaign;
  readonly trial: number;
  readonly random: FuzzRandom;
  readonly runner: TrialRunner;
}

interface Attempt {
  readonly data: RawScenario;
  readonly run: Trial | undefined;
}

/** Runs a trial whose faults are generated in advance, either from the start or from a branch point. */
function runPlannedTrial(
  { target, campaign, trial, random, runner }: TrialContext,
  branchPoints: BranchPoints,
  branchPoint?: BranchPoint,
): Attempt {
  const data =
    branchPoint === undefined
      ? drawTrial(target, campaign, trial, random)
      : branchTrial(branchPoint.data, branchPoint.atUs, target, campaign, random);
  const run = runner.run(data, {
    isTraced: trial === 1,
    onObserve: (cluster) => branchPoints.observe(cluster, data),
    ...(branchPoint === undefined ? {} : { from: branchPoint.checkpoint }),
  });
  return { data, run };
}

/** Runs a trial that injects faults in reaction to state changes. */
export function runReactiveTrial(
  { target, campaign, trial, random, runner }: TrialContext,
  states: Set<string>,
): Attempt {
  const data = drawTrial(
    target,
    { ...campaign, faultProfile: { ...campaign.faultProfile, kinds: [] } },
    trial,
    random,
  );
  const nemesis = new ReactiveNemesis(target, campaign, states, random);
  const run = runner.run(data, {
    isTraced: trial === 1,
    onObserve: (cluster) => nemesis.observe(cluster),
    observeInterval: REACTIVE_OBSERVE_INTERVAL,
  });
  return { data: { ...data, faults: nemesis.faults }, run };
}
