import { createRun } from "../../scenario/index.ts";
import { findRareBranch } from "./rare-branch.ts";
import { startRun, type RarePath } from "./flux.ts";
import type { PreparedRare } from "./rare-job.ts";

/**
 * Results of direct simulation, without rare-event splitting. The level is the value of the watched gauge. An excursion
 * starts when the level exceeds the baseline and ends when it returns.
 */
export interface DirectRun {
  /** Total over all runs. */
  readonly durationUs: number;
  /** The part of `durationUs` spent at or below the baseline. */
  readonly timeAtBaselineUs: number;
  readonly excursions: number;
  /** For each run that reached the target level, the time at which it first did. */
  readonly hitsUs: readonly number[];
  readonly maxLevel: number;
  /** A few high levels, each with the number of excursions (rises above the baseline) that reached it. */
  readonly peaks: readonly { readonly level: number; readonly count: number }[];
  /**
   * Describes a random event that the scenario declares but that is too rare to be sampled by runs of this length, if
   * there is one.
   */
  readonly rareBranch: string | undefined;
  /** The seed and hit time of the first run, if that run reached the target level. */
  readonly path: RarePath | undefined;
  /**
   * Set if the run was stopped before it used its event budget. It is then too short to test the assumptions of
   * splitting.
   */
  readonly isPartial?: true;
}

const EVENTS_PER_SPLIT = 10_000;
/**
 * The direct simulation stops after this many runs have reached the target level, which gives the mean time to about
 * ±6%.
 */
const MAX_HITS = 1_000;
/**
 * Ranks of the excursions whose maximum levels are reported in `peaks`: the highest, and the 5th, 20th and 100th
 * highest.
 */
const PEAK_RANKS = [1, 5, 20, 100];
/** Number of events in the sample run from which `findRareBranch` estimates how often each random event occurs. */
const BRANCH_SAMPLE_EVENTS = 10_000;

/**
 * Simulates the scenario directly for `EVENTS_PER_SPLIT` times `plan.splits` events. A system may never recover from
 * the target level, so a new run with another seed starts each time the level is reached. A scenario that is not
 * stationary is run only once.
 */
export function observeDirectly(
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
  // Also report the lowest level that no excursion reached. Its count of 0 can contradict a splitting estimate, too.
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
  return { ...observed, rareBranch: findRareBranch(sample, "extreme", durationUs) };
}
