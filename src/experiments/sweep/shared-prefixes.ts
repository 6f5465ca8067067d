/**
 * Avoids simulating the same events again. Two runs with the same seed are identical until their faults differ or the
 * shorter one ends, so the second can resume from a checkpoint of the first. Its result is that of a run from the start.
 */
import { sum } from "../../base/index.ts";
import { checkpointBytes, type Checkpoint } from "../../runtime/index.ts";
import {
  createRun,
  getHeapLimit,
  sharedPrefixUs,
  type Run,
  type RunOptions,
  type Scenario,
} from "../../scenario/index.ts";

/** The state of a run after all its events up to `atUs`. */
export interface Prefix {
  readonly scenario: Scenario;
  readonly atUs: number;
  readonly checkpoint: Checkpoint;
}

type Options = Pick<RunOptions, "analyzesRecovery" | "used"> & { readonly seed: string };

/** Fewer events than this are faster to execute than to compare, save and restore. */
const MIN_EVENTS = 2_000;
/** Limits on memory: the number of seeds that are remembered, and the total number of events in their prefixes. */
const [MAX_SEEDS, MAX_EVENTS] = [256, 2_000_000];
/** The prefixes of a large fleet are large even if they have few events, so they may take only this part of the heap. */
const MAX_HEAP_FRACTION = 1 / 16;

/** Returns the state of a finished run, from which a longer run can resume. */
export function prefixOf({ scenario, cluster }: Run, atUs = cluster.spec.untilUs): Prefix {
  return { scenario, atUs, checkpoint: cluster.checkpoint() };
}

/** Creates a run. It resumes from `prefix`, which must have the same seed and options, if the runs share it. */
export function resumeRun(scenario: Scenario, options: Options, prefix: Prefix | undefined): Run {
  const isShared = prefix !== undefined && prefix.atUs <= sharedUs(prefix.scenario, scenario, options.seed);
  return createRun(scenario, { ...options, record: "least", ...(isShared && { from: prefix.checkpoint }) });
}

/**
 * Executes the runs of one experiment. The second run with a seed shows where the variants diverge and saves a checkpoint
 * there, and later runs with that seed resume from it.
 */
export class SharedPrefixes {
  readonly #latest = new Map<string, Scenario>();
  readonly #prefixes = new Map<string, Prefix & { readonly bytes: number }>();

  /** Returns a run that has reached its end or a limit. */
  runToEnd(scenario: Scenario, options: Options): Run {
    const key = `${options.seed} ${options.analyzesRecovery}`;
    const [latest, saved] = [this.#latest.get(key), this.#prefixes.get(key)];
    const run = resumeRun(scenario, options, saved);
    const startUs = run.cluster.events > 0 ? saved!.atUs : 0;
    const atUs = latest === undefined ? 0 : sharedUs(latest, scenario, options.seed);
    if (atUs > startUs && run.advance({ untilUs: atUs }) !== "budget") this.#save(key, run, atUs);
    while (run.advance() === "running");
    const hasRoom = latest !== undefined || this.#latest.size < MAX_SEEDS;
    if (hasRoom && run.cluster.events >= MIN_EVENTS) this.#latest.set(key, scenario);
    return run;
  }

  #save(key: string, run: Run, atUs: number): void {
    this.#prefixes.delete(key);
    const saved = Array.from(this.#prefixes.values());
    const { events } = run.cluster;
    if (events < MIN_EVENTS || sum(saved.map(({ checkpoint }) => checkpoint.events)) + events > MAX_EVENTS)
      return;
    const bytes = checkpointBytes(run.cluster);
    if (sum(saved.map((prefix) => prefix.bytes)) + bytes <= MAX_HEAP_FRACTION * getHeapLimit())
      this.#prefixes.set(key, { ...prefixOf(run, atUs), bytes });
  }
}

function sharedUs(before: Scenario, after: Scenario, seed: string): number {
  return sharedPrefixUs({ scenario: before, seed }, { scenario: after, seed });
}
