import {
  Cluster,
  type Checkpoint,
  type ClusterSpec,
  type PlannedFault,
  type Recording,
} from "../../runtime/index.ts";
import { RandomStreams, Trace, type RandomStream } from "../../kernel/index.ts";
import { createGaugeReader, type WatchedGauge } from "./watched-gauge.ts";

/**
 * The parameters for estimating the mean time until a gauge, such as a queue length, first reaches a high value that is
 * rare in normal operation.
 */
export interface RarePlan {
  readonly watched: WatchedGauge;
  /** The value of the watched gauge (such as a queue length) at or below which the system is considered healthy. */
  readonly baseline: number;
  /** The gauge value that counts as the rare event, such as a queue length of 100. Also called the target. */
  readonly threshold: number;
  /**
   * The number of simulations per stage. The search raises the gauge (such as a queue length) from `baseline` to
   * `threshold` in stages, for example from 5 to 10, then from 10 to 20. Each simulation resumes a run that completed
   * the previous stage, with a new seed.
   */
  readonly splits: number;
}

/** The result of one independent splitting run. */
export interface RareEstimate {
  /**
   * The probability that the watched gauge (such as a queue length), once above its healthy range, climbs to
   * `RarePlan.threshold` before it falls back into that range.
   */
  readonly probability: number;
  /**
   * Mean duration of one cycle of the watched gauge (such as a queue length). In a cycle, the gauge first stays in its
   * healthy range and then rises above it. The cycle ends when the gauge falls back into that range or reaches
   * `RarePlan.threshold`.
   */
  readonly cycleUs: number;
  /**
   * For each gauge value (such as a queue length) that the caller asked about, the probability that the gauge reaches
   * that value once it has risen above its healthy range.
   */
  readonly probes: readonly number[];
  /**
   * The highest value that the gauge under study, such as a queue length, reached in the simulations that tried to
   * drive it to the threshold.
   */
  readonly maxLevel: number;
  /**
   * Whether this estimate was abandoned because a simulation stalled. Either the simulation had no events left, or the
   * gauge (such as a queue length) stayed in the same range for more than `MAX_EXCURSION_EVENTS` events. For example, a
   * queue may settle at a length that is above its healthy range but below the next value that the search waits for.
   */
  readonly isStuck: boolean;
  /**
   * How to reproduce one run in which the rare event occurs: the initial seed, and the times at which the run switches
   * to other seeds. Absent if the event occurred in no run.
   */
  readonly path?: RarePath;
}

export interface RarePath {
  readonly seed: string;
  readonly reseeds: readonly { readonly atUs: number; readonly seed: string }[];
  readonly reachedUs: number;
}

/**
 * Records nothing. A rare-event search needs only the gauge that it watches, such as a queue length, and reads that
 * directly from the nodes.
 */
const NO_RECORDING: Recording = {
  notes: new Set(),
  observer: {
    onEntry: () => undefined,
    checkpoint: () => undefined,
    restore: () => undefined,
  },
};

/** A checkpoint of a run, taken when the watched gauge (such as a queue length) has just risen to a given value. */
interface Arrival {
  readonly seed: string;
  readonly checkpoint: Checkpoint;
  readonly reseeds: RarePath["reseeds"];
}

/**
 * The gauge's climb to the threshold is divided into stages. Each stage is sized so that about this fraction of the
 * runs complete it. A lower fraction increases the variance, and a higher one requires more stages.
 */
const TARGET_PASS_FRACTION = 0.14;
/**
 * The search raises a gauge, such as a queue length, to the threshold in stages. Before each stage, a few trial
 * simulations show how far the gauge tends to rise, which determines where the stage ends.
 *
 * This is the number of trial simulations relative to the stage's regular ones (`RarePlan.splits`): 20 for every 100.
 */
const PILOT_FRACTION = 0.2;
/**
 * The estimate is abandoned after this many events without progress. Progress means that the watched gauge (such as a
 * queue length) leaves its healthy range, returns to it, or climbs to the value that ends the current stage.
 */
const MAX_EXCURSION_EVENTS = 2_000_000;

/**
 * Returns a cluster at time 0 that records nothing, and a function that reads the value that the plan watches in it,
 * such as a queue length.
 */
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
 * Estimates how often a gauge, such as a queue length, rises from its healthy baseline to `plan.threshold`. Uses
 * forward flux sampling (Allen, Frenkel & ten Wolde, J. Chem. Phys. 124, 024102, 2006).
 *
 * The rise is divided into stages. Runs that complete one stage are resumed many times with new seeds, to see how many
 * complete the next. For example, if 10% get from 5 to 10 and 20% get from 10 to 20, the probability of getting from 5
 * to 20 is 2%. The stage boundaries are chosen with separate simulations, so that the choice does not bias the
 * estimate.
 *
 * The result has the `probability` that a rise reaches the threshold, and `cycleUs`, the mean time from one rise to the
 * next. To get the mean time until the threshold, call this function with several seeds and divide the mean `cycleUs`
 * by the mean `probability`. Averaging the individual ratios would be biased.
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
   * Collects the starting points for the first stage. Simulates normally and takes a checkpoint each time that the
   * gauge (such as a queue length) rises above `plan.baseline`, until there are `plan.splits` checkpoints. Also returns
   * the mean time that the gauge spent at or below the baseline before each rise.
   */
  #leaveBaseline(): { readonly arrivals: readonly Arrival[]; readonly timeAtBaselineUs: number } {
    const { baseline, threshold, splits } = this.#plan;
    const arrivals: Arrival[] = [];
    let timeAtBaselineUs = 0;
    // Start a new run each time that the watched gauge reaches `threshold`, because the system may never recover from
    // such a state.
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
   * Chooses the next intermediate goal for the gauge (such as a queue length) on its way to the threshold. Runs trial
   * simulations from `arrivals`, the checkpoints at which the gauge reached the previous goal, `level`. Returns the
   * gauge value that about one in seven of them reaches.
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
   * Continues a run from a checkpoint with a new seed, until the watched gauge (such as a queue length) rises to
   * `until` or falls back into its healthy range.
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
    // The gauge may already have the target value `until` at the checkpoint, because one event can raise it by more
    // than 1. In that case, there is nothing to simulate.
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
   * Executes one event and returns true, unless the simulation is stuck: it has no event left, or has waited more than
   * `MAX_EXCURSION_EVENTS` events for the gauge to rise or fall. Once it is stuck, every call returns false, and the
   * estimate is reported with `isStuck`.
   *
   * @param since - The value of `cluster.events` when the wait began.
   */
  #step(cluster: Cluster, since: number): boolean {
    this.#isStuck ||= cluster.events - since > MAX_EXCURSION_EVENTS || !cluster.step();
    return !this.#isStuck;
  }
}

function asFault({ atUs, seed }: RarePath["reseeds"][number]): PlannedFault {
  return { atUs, fault: { do: "reseed", seed } };
}
