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
  readonly subject: FuzzTarget;
}

export interface CampaignResult {
  readonly index: number;
  readonly runs: number;
  readonly events: number;
  /** The first violation of each property. */
  readonly finds: readonly FuzzFinding[];
  readonly tried: FuzzCoverage;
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
  { index, seed, trials, subject: whole }: CampaignJob,
  runner: TrialRunner,
): CampaignResult {
  const random = new FuzzRandom(seed, `campaign ${index}`);
  const subject = random.chance(0.5) ? { ...whole, ...whole.smaller } : whole;
  const campaign = drawCampaign(subject, kindsFor(subject.replicas.length), random);
  const isReactive = subject.replicas.length > 1 && random.chance(REACTIVE_FRACTION);
  const branchPoints = new BranchPoints(campaign.activeUs);
  const states = new Set<string>();
  const finds = new Map<string, FuzzFinding>();
  let events = 0;
  let tried = EMPTY_COVERAGE;
  let coincidences: readonly string[] = [];
  let trial = 0;
  while (trial < trials && finds.size === 0) {
    trial++;
    const context = { subject, campaign, trial, random, runner };
    const rare = !isReactive && trial > trials * FROM_START_FRACTION ? branchPoints.pick(random) : undefined;
    const { data, run } = isReactive
      ? runReactiveTrial(context, states)
      : runPlannedTrial(context, branchPoints, rare);
    if (run === undefined) throw new Error(`a trial is not a valid scenario: ${JSON.stringify(data)}`);
    events += run.result.events - (rare?.checkpoint.events ?? 0);
    tried = mergeCoverage(tried, trialCoverage(run));
    if (trial === 1) coincidences = faultMessagePairs(run.cluster);
    for (const broken of trialViolations(run)) {
      if (finds.has(broken.property)) continue;
      const { property } = broken;
      const confirmed = property === PROGRESS ? confirmStuck(data, runner) : data;
      if (confirmed === undefined) continue;
      const saved = expectViolation(confirmed, property);
      finds.set(property, property === PROGRESS ? stuckFinding(saved) : { ...broken, data: saved });
    }
  }
  for (const state of branchPoints.states) states.add(state);
  const found = Array.from(finds.values());
  return { index, runs: trial, events, finds: found, tried, states: Array.from(states), coincidences };
}

interface TrialContext {
  readonly subject: FuzzTarget;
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
  { subject, campaign, trial, random, runner }: TrialContext,
  branchPoints: BranchPoints,
  rare?: BranchPoint,
): Attempt {
  const data =
    rare === undefined
      ? drawTrial(subject, campaign, trial, random)
      : branchTrial(rare.data, rare.atUs, subject, campaign, random);
  const run = runner.run(data, {
    isTraced: trial === 1,
    onLook: (cluster) => branchPoints.observe(cluster, data),
    ...(rare === undefined ? {} : { from: rare.checkpoint }),
  });
  return { data, run };
}

/** Runs a trial that injects faults in reaction to state changes. */
export function runReactiveTrial(
  { subject, campaign, trial, random, runner }: TrialContext,
  states: Set<string>,
): Attempt {
  const data = drawTrial(
    subject,
    { ...campaign, trouble: { ...campaign.trouble, kinds: [] } },
    trial,
    random,
  );
  const nemesis = new ReactiveNemesis(subject, campaign, states, random);
  const run = runner.run(data, {
    isTraced: trial === 1,
    onLook: (cluster) => nemesis.observe(cluster),
    lookEvery: REACTIVE_OBSERVE_INTERVAL,
  });
  return { data: { ...data, faults: nemesis.faults }, run };
}
