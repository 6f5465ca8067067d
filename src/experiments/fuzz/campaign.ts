import { meetingsOf } from "../../scenario/index.ts";
import { kindsFor } from "./draw-faults.ts";
import { branchTrial, drawCampaign, drawTrial, type Campaign } from "./draw-trial.ts";
import { Luck } from "./random.ts";
import { confirmStuck, stuckFind } from "./stuck.ts";
import { Pursuit } from "./pursuit.ts";
import { expectViolation, PROGRESS } from "./properties.ts";
import { RareMoments, type Moment } from "./rare-moments.ts";
import { brokenBy, TrialRunner, type Broken, type Trial } from "./run-trial.ts";
import type { DocumentData, Subject } from "./subject.ts";
import { addTried, NOTHING_TRIED, triedBy, type Tried } from "./tried.ts";

/** A batch of trials with the same fault kinds and traffic. The job is plain data and fully determines its result. */
export interface CampaignJob {
  readonly index: number;
  readonly seed: string;
  readonly trials: number;
  readonly subject: Subject;
}

export interface CampaignResult {
  readonly index: number;
  readonly runs: number;
  readonly events: number;
  /** The first violation of each property. */
  readonly finds: readonly Find[];
  readonly tried: Tried;
  /** The abstract states reached. */
  readonly states: readonly string[];
  /** The pairs of fault kind and message type that coincided in the first trial. */
  readonly meetings: readonly string[];
}

/** Fraction of a campaign's trials that run from the start. The others branch from a rare state of an earlier trial. */
const FROM_START = 0.4;

/** Fraction of campaigns that inject faults reactively. */
const PURSUITS = 0.5;
/**
 * Number of events between observations of a reactive trial. It is small so that faults start while messages are in
 * flight.
 */
const PURSUIT_LOOKS_EVERY = 2;

/** A violation and the scenario that reproduces it. */
export interface Find extends Broken {
  /** The scenario. Its run is valid as long as the violation reproduces. */
  readonly data: DocumentData;
}

export function runCampaign(
  { index, seed, trials, subject: whole }: CampaignJob,
  runner: TrialRunner,
): CampaignResult {
  const luck = new Luck(seed, `campaign ${index}`);
  const subject = luck.chance(0.5) ? { ...whole, ...whole.smaller } : whole;
  const campaign = drawCampaign(subject, kindsFor(subject.replicas.length), luck);
  const isPursuit = subject.replicas.length > 1 && luck.chance(PURSUITS);
  const moments = new RareMoments(campaign.activeUs);
  const states = new Set<string>();
  const finds = new Map<string, Find>();
  let events = 0;
  let tried = NOTHING_TRIED;
  let meetings: readonly string[] = [];
  let trial = 0;
  while (trial < trials && finds.size === 0) {
    trial++;
    const setting = { subject, campaign, trial, luck, runner };
    const rare = !isPursuit && trial > trials * FROM_START ? moments.pick(luck) : undefined;
    const { data, run } = isPursuit ? pursue(setting, states) : attempt(setting, moments, rare);
    if (run === undefined) throw new Error(`a trial is no scenario: ${JSON.stringify(data)}`);
    events += run.result.events - (rare?.checkpoint.events ?? 0);
    tried = addTried(tried, triedBy(run));
    if (trial === 1) meetings = meetingsOf(run.cluster);
    for (const broken of brokenBy(run)) {
      if (finds.has(broken.property)) continue;
      const { property } = broken;
      const shown = property === PROGRESS ? confirmStuck(data, runner) : data;
      if (shown === undefined) continue;
      const saved = expectViolation(shown, property);
      finds.set(property, property === PROGRESS ? stuckFind(saved) : { ...broken, data: saved });
    }
  }
  for (const state of moments.states) states.add(state);
  const found = Array.from(finds.values());
  return { index, runs: trial, events, finds: found, tried, states: Array.from(states), meetings };
}

interface Setting {
  readonly subject: Subject;
  readonly campaign: Campaign;
  readonly trial: number;
  readonly luck: Luck;
  readonly runner: TrialRunner;
}

interface Attempt {
  readonly data: DocumentData;
  readonly run: Trial | undefined;
}

/** Runs a trial whose faults are generated in advance, either from the start or from a branch point. */
function attempt(
  { subject, campaign, trial, luck, runner }: Setting,
  moments: RareMoments,
  rare?: Moment,
): Attempt {
  const data =
    rare === undefined
      ? drawTrial(subject, campaign, trial, luck)
      : branchTrial(rare.data, rare.atUs, subject, campaign, luck);
  const run = runner.run(data, {
    isTraced: trial === 1,
    onLook: (cluster) => moments.look(cluster, data),
    ...(rare === undefined ? {} : { from: rare.checkpoint }),
  });
  return { data, run };
}

/** Runs a trial that injects faults in reaction to state changes. */
export function pursue({ subject, campaign, trial, luck, runner }: Setting, states: Set<string>): Attempt {
  const data = drawTrial(subject, { ...campaign, trouble: { ...campaign.trouble, kinds: [] } }, trial, luck);
  const pursuit = new Pursuit(subject, campaign, states, luck);
  const run = runner.run(data, {
    isTraced: trial === 1,
    onLook: (cluster) => pursuit.look(cluster),
    lookEvery: PURSUIT_LOOKS_EVERY,
  });
  return { data: { ...data, faults: pursuit.faults }, run };
}
