import { abstractState } from "./abstract-state.ts";
import type { FuzzRandom } from "./random.ts";
import type { Checkpoint, Trial } from "./run-trial.ts";
import type { RawScenario } from "./fuzz-target.ts";

/** A checkpoint in a fuzz run (a trial), from which another trial can continue with different faults. */
export interface BranchPoint {
  readonly data: RawScenario;
  readonly atUs: number;
  readonly checkpoint: Checkpoint;
  /**
   * Number of times that this point's `abstractState` was observed in any trial, plus the number of trials that
   * branched from it.
   */
  visits: number;
}

/**
 * No branch point is created this close to the end of the fault period, the part of a run in which faults can occur.
 */
const END_MARGIN_US = 20_000;

/**
 * The coarse cluster states (see `abstractState`) that a batch of fuzz runs has reached, each with a checkpoint from
 * when it was first observed.
 */
export class BranchPoints {
  readonly #untilUs: number;
  readonly #points = new Map<string, BranchPoint | undefined>();

  constructor(faultPeriodUs: number) {
    this.#untilUs = faultPeriodUs - END_MARGIN_US;
  }

  get states(): readonly string[] {
    return Array.from(this.#points.keys());
  }

  observe(cluster: Trial["cluster"], data: RawScenario): void {
    const state = abstractState(cluster);
    const known = this.#points.get(state);
    if (known !== undefined) known.visits++;
    if (this.#points.has(state)) return;
    const atUs = cluster.nowUs;
    const point =
      atUs < this.#untilUs ? { data, atUs, checkpoint: cluster.checkpoint(), visits: 1 } : undefined;
    this.#points.set(state, point);
  }

  /** Picks one of the least visited branch points. */
  pick(rng: FuzzRandom): BranchPoint | undefined {
    const points = Array.from(this.#points.values()).filter((point) => point !== undefined);
    if (points.length === 0) return undefined;
    const minVisits = points.reduce((lowest, { visits }) => Math.min(lowest, visits), Infinity);
    const chosen = rng.pick(points.filter(({ visits }) => visits === minVisits));
    chosen.visits++;
    return chosen;
  }
}
