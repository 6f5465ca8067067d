import { abstractState } from "./abstract-state.ts";
import type { Luck } from "./random.ts";
import type { Checkpoint, Trial } from "./run-trial.ts";
import type { DocumentData } from "./subject.ts";

/** A point in a trial from which another trial can branch. */
export interface Moment {
  readonly data: DocumentData;
  readonly atUs: number;
  readonly checkpoint: Checkpoint;
  /** Number of times that its abstract state was observed in any trial, plus the number of branches from it. */
  visits: number;
}

/** Margin before the end of the fault period in which it is too late to branch. */
const LATEST_US = 20_000;

/** The abstract states of a campaign's runs, each with the point at which it was first observed. */
export class RareMoments {
  readonly #untilUs: number;
  readonly #moments = new Map<string, Moment | undefined>();

  constructor(activeUs: number) {
    this.#untilUs = activeUs - LATEST_US;
  }

  get states(): readonly string[] {
    return Array.from(this.#moments.keys());
  }

  look(cluster: Trial["cluster"], data: DocumentData): void {
    const state = abstractState(cluster);
    const known = this.#moments.get(state);
    if (known !== undefined) known.visits++;
    if (this.#moments.has(state)) return;
    const atUs = cluster.nowUs;
    const moment =
      atUs < this.#untilUs ? { data, atUs, checkpoint: cluster.checkpoint(), visits: 1 } : undefined;
    this.#moments.set(state, moment);
  }

  /** Picks one of the least visited branch points. */
  pick(luck: Luck): Moment | undefined {
    const moments = Array.from(this.#moments.values()).filter((moment) => moment !== undefined);
    if (moments.length === 0) return undefined;
    const fewest = moments.reduce((least, { visits }) => Math.min(least, visits), Infinity);
    const moment = luck.pick(moments.filter(({ visits }) => visits === fewest));
    moment.visits++;
    return moment;
  }
}
