import {
  Cluster,
  type Checkpoint,
  type ClusterSpec,
  type PlannedFault,
  type Recording,
} from "../../runtime/index.ts";
import { RandomStreams, Trace, type RandomStream } from "../../kernel/index.ts";
import { createGaugeReader, type WatchedGauge } from "./watched-gauge.ts";

/** The parameters for estimating the mean time until a gauge reaches a rare level. */
export interface RarePlan {
  readonly watched: WatchedGauge;
  /** The baseline. At or below this level, the system is considered healthy. */
  readonly baseline: number;
  /** The target level. */
  readonly threshold: number;
  /** Number of branches (continuations of a run with a new seed) started from each intermediate level. */
  readonly splits: number;
}

/** The result of one independent splitting run. */
export interface RareEstimate {
  /** The probability that the gauge, once above the baseline, reaches the target before it returns to the baseline. */
  readonly probability: number;
  /**
   * Mean duration of one cycle. A cycle starts when the gauge returns to the baseline, and ends when the next excursion
   * above the baseline returns or reaches the target.
   */
  readonly cycleUs: number;
  /** For each requested intermediate level, the probability that an excursion above the baseline reaches it. */
  readonly probes: readonly number[];
  /** The highest level that a branch reached. */
  readonly maxLevel: number;
  /** Whether the estimate was abandoned because the level stopped returning to the baseline. */
  readonly isStuck: boolean;
  /** A run that reaches the target, as a seed and a sequence of reseeds. Absent if no branch reached it. */
  readonly path?: RarePath;
}

export interface RarePath {
  readonly seed: string;
  readonly reseeds: readonly { readonly atUs: number; readonly seed: string }[];
  readonly reachedUs: number;
}

/** Records nothing, because only the gauge is needed. */
const NO_RECORDING: Recording = {
  notes: new Set(),
  observer: {
    onEntry: () => undefined,
    checkpoint: () => undefined,
    restore: () => undefined,
  },
};

/** A run that has just reached a level. */
interface Arrival {
  readonly seed: string;
  readonly checkpoint: Checkpoint;
  readonly reseeds: RarePath["reseeds"];
}

/**
 * Target fraction of branches that reach the next level. A lower value increases the variance, and a higher one
 * requires more levels.
 */
const TARGET_PASS_FRACTION = 0.14;
/** Number of pilot branches that choose the next level, as a fraction of the branches used for the estimate. */
const PILOT_FRACTION = 0.2;
/**
 * Maximum number of events to wait for the gauge to leave the baseline, or for an excursion to end. Beyond this, the
 * estimate is abandoned.
 */
const MAX_EXCURSION_EVENTS = 2_000_000;

/** Returns a cluster at time 0 that records nothing, and a function that reads its gauge. */
export function startRun(
  spec: ClusterSpec,
  { watched }: RarePlan,
  seed: string,
): { readonly cluster: Cluster; readonly levelOf: () => number } {
  const cluster = Cluster.create(spec, seed, "off", { recording: NO_RECORDING });
  cluster.samples.stop();
  return { cluster, levelOf: createGaugeReader(cluster, watched) };
}

/**
 * Estimates a rare event by forward flux sampling (Allen, Frenkel & ten Wolde, J. Chem. Phys. 124, 024102, 2006). The
 * probability that an excursion reaches the target is the product of the probabilities of getting from each level to
 * the next. A branch continues a run that has reached a level, with another seed. Separate pilot branches choose the
 * next level, so the choice does not bias the estimate.
 *
 * `probability` and `cycleUs` are both unbiased, and the mean time to the target is E[cycleUs] / E[probability]. The
 * mean of the quotients would be biased.
 */
export function estimateRareEvent(
  spec: ClusterSpec,
  plan: RarePlan,
  seed: string,
  probes: readonly number[],
): RareEstimate {
  return new Sampler(spec, plan, seed).estimate(probes);
}

class Sampler {
  readonly #spec: ClusterSpec;
  readonly #plan: RarePlan;
  readonly #seed: string;
  readonly #random: RandomStream;
  #branches = 0;
  #isStuck = false;
  #maxLevel = 0;

  constructor(spec: ClusterSpec, plan: RarePlan, seed: string) {
    this.#spec = spec;
    this.#plan = plan;
    this.#seed = seed;
    this.#random = new RandomStreams(seed).get("splitting");
  }

  estimate(probeLevels: readonly number[]): RareEstimate {
    const { threshold, splits, baseline } = this.#plan;
    let { arrivals, timeAtBaselineUs: cycleUs } = this.#leaveBaseline();
    let probability = 1;
    const probes = probeLevels.map((probe): number => (probe <= baseline + 1 ? 1 : 0));
    for (let level = baseline + 1; level < threshold && arrivals.length > 0;) {
      const next = this.#nextLevel(arrivals, level);
      const passed: Arrival[] = [];
      for (let branch = 0; branch < splits; branch++) {
        const { arrival, highest, durationUs } = this.#branch(this.#draw(arrivals), next);
        cycleUs += (probability * durationUs) / splits;
        for (const [index, probe] of probeLevels.entries())
          if (level < probe && probe <= Math.min(next, highest)) probes[index]! += probability / splits;
        if (arrival !== undefined) passed.push(arrival);
      }
      probability *= passed.length / splits;
      arrivals = passed;
      level = next;
    }
    const [one] = arrivals;
    const common = { cycleUs, probes, maxLevel: this.#maxLevel, isStuck: this.#isStuck };
    if (one === undefined) return { ...common, probability: 0 };
    const { seed, reseeds, checkpoint } = one;
    return { ...common, probability, path: { seed, reseeds, reachedUs: checkpoint.timeUs } };
  }

  /**
   * Returns checkpoints of runs whose gauge has just exceeded the baseline, and the mean time that the gauge spent at
   * or below the baseline before each.
   */
  #leaveBaseline(): { readonly arrivals: readonly Arrival[]; readonly timeAtBaselineUs: number } {
    const { baseline, threshold, splits } = this.#plan;
    const arrivals: Arrival[] = [];
    let timeAtBaselineUs = 0;
    // A system may never recover from the target level, so start a new run whenever it is reached.
    for (let run = 0; arrivals.length < splits && !this.#isStuck; run++) {
      const seed = `${this.#seed}.0.${run}`;
      const { cluster, levelOf } = startRun(this.#spec, this.#plan, seed);
      let [level, previousUs, excursionStartEvent] = [0, 0, 0];
      while (arrivals.length < splits && level < threshold && this.#step(cluster, excursionStartEvent)) {
        const wasAtBaseline = level <= baseline;
        level = levelOf();
        if (wasAtBaseline) timeAtBaselineUs += cluster.nowUs - previousUs;
        previousUs = cluster.nowUs;
        if (!wasAtBaseline || level <= baseline) continue;
        arrivals.push({ seed, checkpoint: cluster.checkpoint(), reseeds: [] });
        excursionStartEvent = cluster.events;
      }
    }
    return { arrivals, timeAtBaselineUs: timeAtBaselineUs / splits };
  }

  /**
   * Chooses the next intermediate level by running pilot branches from `arrivals`. Returns the level that about one in
   * seven of them reaches.
   */
  #nextLevel(arrivals: readonly Arrival[], level: number): number {
    const { splits, threshold } = this.#plan;
    const highest = Array.from(
      { length: Math.max(10, Math.round(splits * PILOT_FRACTION)) },
      () => this.#branch(this.#draw(arrivals), threshold).highest,
    ).sort((one, other) => other - one);
    return Math.min(
      threshold,
      Math.max(level + 1, highest[Math.floor(highest.length * TARGET_PASS_FRACTION)]!),
    );
  }

  #draw(arrivals: readonly Arrival[]): Arrival {
    return arrivals[Math.floor(this.#random() * arrivals.length)]!;
  }

  /**
   * Continues from a checkpoint with a new seed, until the gauge reaches the level `until` or returns to the baseline.
   */
  #branch(
    from: Arrival,
    until: number,
  ): { readonly highest: number; readonly durationUs: number; readonly arrival?: Arrival } {
    const { seed, checkpoint, reseeds: before } = from;
    const reseeds = [...before, { atUs: checkpoint.timeUs + 1, seed: `${this.#seed}.${++this.#branches}` }];
    const faults = [...this.#spec.faults, ...reseeds.map(asFault)];
    const spec = { ...this.#spec, faults };
    const cluster = Cluster.restore(spec, seed, checkpoint, new Trace("off"), NO_RECORDING);
    const levelOf = createGaugeReader(cluster, this.#plan.watched);
    let level = levelOf();
    // One event can raise the level by more than one.
    if (level >= until) return { highest: level, durationUs: 0, arrival: from };
    let highest = level;
    while (this.#plan.baseline < level && level < until && this.#step(cluster, checkpoint.events)) {
      level = levelOf();
      highest = Math.max(highest, level);
    }
    this.#maxLevel = Math.max(this.#maxLevel, highest);
    const durationUs = cluster.nowUs - checkpoint.timeUs;
    if (level < until) return { highest, durationUs };
    return { highest, durationUs, arrival: { seed, checkpoint: cluster.checkpoint(), reseeds } };
  }

  /**
   * Executes one event. Abandons the estimate and returns false if no event is left, or if more than
   * `MAX_EXCURSION_EVENTS` have run since the event numbered `since`.
   */
  #step(cluster: Cluster, since: number): boolean {
    this.#isStuck ||= cluster.events - since > MAX_EXCURSION_EVENTS || !cluster.step();
    return !this.#isStuck;
  }
}

function asFault({ atUs, seed }: RarePath["reseeds"][number]): PlannedFault {
  return { atUs, fault: { do: "reseed", seed } };
}
