import { abstractState } from "./abstract-state.ts";
import type { FuzzRandom } from "./random.ts";
import type { Checkpoint, Trial } from "./run-trial.ts";
import type { RawScenario } from "./fuzz-target.ts";

/** A point in a trial from which another trial can branch. */
export interface BranchPoint {
  readonly data: RawScenario;
  readonly atUs: number;
  readonly checkpoint: Checkpoint;
  /** Number of times that its abstract state was observed in any trial, plus the number of branches from it. */
  visits: number;
}

/** Margin before the end of the fault period in which it is too late to branch. */
const END_MARGIN_US = 20_000;

/** The abstract states of a campaign's runs, each with the point at which it was first observed. */
export class BranchPoints {
  readonly #untilUs: number;
  readonly #points = new Map<string, BranchPoint | undefined>();

  constructor(activeUs: number) {
    this.#untilUs = activeUs - END_MARGIN_US;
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
    const moment = rng.pick(points.filter(({ visits }) => visits === minVisits));
    moment.visits++;
    return moment;
  }
}
