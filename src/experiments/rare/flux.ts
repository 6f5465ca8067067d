import {
  Cluster,
  type Checkpoint,
  type ClusterSpec,
  type PlannedFault,
  type Recording,
} from "../../cluster/index.ts";
import { RandomStreams, Trace, type RandomStream } from "../../kernel/index.ts";
import { levelReader, type WatchedLevel } from "./watched-level.ts";

/** How long until a level is reached that is hardly ever reached. */
export interface RarePlan {
  readonly watched: WatchedLevel;
  /** At or below it the system is well. */
  readonly calm: number;
  /** The rare level. */
  readonly reach: number;
  /** Branches that are tried from each level on. */
  readonly effort: number;
}

/** One estimate. */
export interface RareEstimate {
  /** The probability that the level is reached once the system has left the calm, before it is calm again. */
  readonly probability: number;
  /** How often the system leaves the calm, times a second. */
  readonly excursions: number;
  /** The same probability for each of the requested probe levels. */
  readonly probes: readonly number[];
  /** True if the estimate was abandoned because the level stopped returning to the calm. */
  readonly isStuck: boolean;
  /** A run that reaches it: its seed, and from when on which other seed decides. None where no branch got there. */
  readonly path?: RarePath;
}

export interface RarePath {
  readonly seed: string;
  readonly reseeds: readonly { readonly atUs: number; readonly seed: string }[];
  readonly reachedUs: number;
}

/** Nobody asks for anything but the level. */
export const NO_RECORDING: Recording = {
  notes: new Set(),
  observer: {
    onSend: () => undefined,
    onArrival: () => undefined,
    onEntry: () => undefined,
    checkpoint: () => undefined,
    restore: () => undefined,
  },
};

/** A run that has just come to a level. */
interface Arrival {
  readonly checkpoint: Checkpoint;
  readonly reseeds: RarePath["reseeds"];
}

/** The share of branches that come from one level to the next, about: fewer make estimates wild, more take more levels. */
const PASSING = 0.14;
/** Branches that choose the next level, as a share of those that count. */
const SCOUTS = 0.2;
/** Events within which an excursion has to begin or end. */
const MAX_EXCURSION_EVENTS = 2_000_000;

/**
 * Forward flux sampling (Allen, Frenkel & ten Wolde, J. Chem. Phys. 124, 024102, 2006): how often the system leaves the calm, times
 * the probabilities with which it gets from each level to the next before it is calm again. A branch goes on from a run that has come to a
 * level, with other luck. The next level is chosen by branches of their own, so that the choice does not bend the estimate.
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

  constructor(spec: ClusterSpec, plan: RarePlan, seed: string) {
    this.#spec = spec;
    this.#plan = plan;
    this.#seed = seed;
    this.#random = new RandomStreams(seed).get("splitting");
  }

  estimate(probeLevels: readonly number[]): RareEstimate {
    const { reach, effort, calm } = this.#plan;
    const { arrivals: first, excursions } = this.#leaveCalm();
    let arrivals: readonly Arrival[] = first;
    let probability = 1;
    const probes = probeLevels.map((probe): number => (probe <= calm + 1 ? 1 : 0));
    for (let level = calm + 1; level < reach && arrivals.length > 0;) {
      const next = this.#nextLevel(arrivals, level);
      const passed: Arrival[] = [];
      for (let branch = 0; branch < effort; branch++) {
        const { arrival, highest } = this.#branch(this.#draw(arrivals), next);
        for (const [index, probe] of probeLevels.entries())
          if (level < probe && probe <= Math.min(next, highest)) probes[index]! += probability / effort;
        if (arrival !== undefined) passed.push(arrival);
      }
      probability *= passed.length / effort;
      arrivals = passed;
      level = next;
    }
    const [one] = arrivals;
    const common = { excursions, probes, isStuck: this.#isStuck };
    if (one === undefined) return { ...common, probability: 0 };
    const { reseeds, checkpoint } = one;
    return { ...common, probability, path: { seed: this.#seed, reseeds, reachedUs: checkpoint.timeUs } };
  }

  /** The runs that have just left the calm, and how often that happens. */
  #leaveCalm(): { readonly arrivals: readonly Arrival[]; readonly excursions: number } {
    const { calm, effort, watched } = this.#plan;
    const cluster = Cluster.create(this.#spec, this.#seed, "off", { recording: NO_RECORDING });
    cluster.samples.stop();
    const levelOf = levelReader(cluster, watched);
    const arrivals: Arrival[] = [];
    let isCalm = true;
    while (arrivals.length < effort && this.#step(cluster, arrivals.at(-1)?.checkpoint.events ?? 0)) {
      const level = levelOf();
      if (isCalm && level > calm) arrivals.push({ checkpoint: cluster.checkpoint(), reseeds: [] });
      isCalm = level <= calm;
    }
    return { arrivals, excursions: (arrivals.length * 1e6) / Math.max(1, cluster.nowUs) };
  }

  /** The level that about one of seven branches reach. */
  #nextLevel(arrivals: readonly Arrival[], level: number): number {
    const { effort, reach } = this.#plan;
    const highest = Array.from(
      { length: Math.max(10, Math.round(effort * SCOUTS)) },
      () => this.#branch(this.#draw(arrivals), reach).highest,
    ).sort((one, other) => other - one);
    return Math.min(reach, Math.max(level + 1, highest[Math.floor(highest.length * PASSING)]!));
  }

  #draw(arrivals: readonly Arrival[]): Arrival {
    return arrivals[Math.floor(this.#random() * arrivals.length)]!;
  }

  /** Goes on from an arrival with other luck, until a level is reached or the system is calm. */
  #branch(
    { checkpoint, reseeds: before }: Arrival,
    until: number,
  ): { readonly highest: number; readonly arrival?: Arrival } {
    const reseeds = [...before, { atUs: checkpoint.timeUs + 1, seed: `${this.#seed}.${++this.#branches}` }];
    const faults = [...this.#spec.faults, ...reseeds.map(asFault)];
    const spec = { ...this.#spec, faults };
    const cluster = Cluster.restore(spec, this.#seed, checkpoint, new Trace("off"), NO_RECORDING);
    const levelOf = levelReader(cluster, this.#plan.watched);
    let highest = levelOf();
    while (this.#step(cluster, checkpoint.events)) {
      const level = levelOf();
      if (level > highest) highest = level;
      if (level >= until) return { highest, arrival: { checkpoint: cluster.checkpoint(), reseeds } };
      if (level <= this.#plan.calm) break;
    }
    return { highest };
  }

  /** Executes one event, unless too many have passed since the event numbered `since`. */
  #step(cluster: Cluster, since: number): boolean {
    this.#isStuck ||= cluster.events - since > MAX_EXCURSION_EVENTS;
    return !this.#isStuck && cluster.step();
  }
}

function asFault({ atUs, seed }: RarePath["reseeds"][number]): PlannedFault {
  return { atUs, fault: { do: "reseed", seed } };
}
