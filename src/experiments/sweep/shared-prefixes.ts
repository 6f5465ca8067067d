/**
 * Avoids simulating the same events again. Two runs with the same seed are identical until their faults differ or the
 * shorter one ends, so the second can resume from a checkpoint of the first. Its result is that of a run from the start.
 */
import { sum } from "../../base/index.ts";
import type { Checkpoint } from "../../runtime/index.ts";
import { createRun, sharedPrefixUs, type Run, type RunOptions, type Scenario } from "../../scenario/index.ts";

/** The state of a run after all its events up to `atUs`. */
export interface Prefix {
  readonly scenario: Scenario;
  readonly atUs: number;
  readonly checkpoint: Checkpoint;
}

/** Fewer events than this are faster to execute than to compare, save and restore. */
const MIN_EVENTS = 2_000;
/** Limits on memory: the number of seeds that are remembered, and the total number of events in their prefixes. */
const [MAX_SEEDS, MAX_EVENTS] = [256, 2_000_000];

/** Returns the state of a finished run, from which a longer run can resume. */
export function prefixOf({ scenario, cluster }: Run, atUs = cluster.spec.untilUs): Prefix {
  return { scenario, atUs, checkpoint: cluster.checkpoint() };
}

/**
 * Starts the runs of one experiment. The second run with a seed shows where the variants diverge and saves a checkpoint
 * there, and later runs with that seed resume from it.
 */
export class SharedPrefixes {
  readonly #latest = new Map<string, Scenario>();
  readonly #prefixes = new Map<string, Prefix>();

  /**
   * Creates a run with minimal recording, and may advance it.
   *
   * @param shorter - The end of a shorter run with the same seed and options. It is used if it is a prefix of this run.
   */
  start(scenario: Scenario, options: RunOptions & { readonly seed: string }, shorter?: Prefix): Run {
    const { seed } = options;
    const sharedUs = (other: Scenario): number => sharedPrefixUs({ scenario: other, seed }, { scenario, seed });
    const saved = shorter ?? this.#prefixes.get(seed);
    const prefix = saved !== undefined && saved.atUs <= sharedUs(saved.scenario) ? saved : undefined;
    const run = createRun(scenario, { ...options, record: "least", ...(prefix && { from: prefix.checkpoint }) });
    const latest = this.#latest.get(seed);
    if (shorter !== undefined || latest === undefined) return run;
    const atUs = sharedUs(latest);
    if (atUs <= (prefix?.atUs ?? 0) || run.advance({ untilUs: atUs }) !== "running") return run;
    this.#prefixes.delete(seed);
    const savedEvents = sum(Array.from(this.#prefixes.values(), ({ checkpoint }) => checkpoint.events));
    const { events } = run.cluster;
    if (events >= MIN_EVENTS && savedEvents + events <= MAX_EVENTS) this.#prefixes.set(seed, prefixOf(run, atUs));
    return run;
  }

  /** Remembers a run that has ended, to compare the next one that has its seed with it. */
  finish({ scenario, seed, cluster }: Run): void {
    if (cluster.events >= MIN_EVENTS && (this.#latest.has(seed) || this.#latest.size < MAX_SEEDS))
      this.#latest.set(seed, scenario);
  }
}
