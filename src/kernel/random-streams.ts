import type seedrandom from "seedrandom";
import alea from "seedrandom/lib/alea.js";
import { hashValue } from "../base/index.ts";

/** Returns the next uniform number in [0, 1), with 32 bits of randomness. */
export type RandomStream = () => number;

/** The state of the streams that a run has used. */
export interface StreamsSnapshot {
  /** The seed for streams that are first used after the snapshot. */
  readonly seed: string;
  /** Stream names in order of first use. */
  readonly names: readonly string[];
  /** Four numbers per stream: c, s0, s1 and s2. A typed array keeps checkpoints small. */
  readonly states: Float64Array;
}

type AleaGenerator = seedrandom.StatefulPRNG<seedrandom.State.Alea>;

/**
 * A generator and the function that callers use to draw from it. `stream` stays valid when `reseed` replaces
 * `generator`.
 */
interface Entry {
  generator: AleaGenerator;
  readonly stream: RandomStream;
}

const STATE_LENGTH = 4;
const MAX_REUSED_STREAMS = 128;

/**
 * The named random streams of a run, one per purpose (`link:n1>n2`, `timer:n3`, `client:c1`, `fault`).
 *
 * A stream depends only on the run's seed and its own name. Drawing from one never shifts another, so variants of a scenario share common
 * random numbers. The generator is Baagøe's Alea, from `seedrandom`.
 */
export class RandomStreams {
  #seed: string;
  readonly #entries = new Map<string, Entry>();

  constructor(seed: string) {
    this.#seed = seed;
  }

  /**
   * Whether there are few enough streams for the next run to reseed and reuse them. With many streams, it is cheaper
   * for that run to create only the ones it needs.
   */
  get isReusable(): boolean {
    return this.#entries.size <= MAX_REUSED_STREAMS;
  }

  /** Returns the stream with the given name, creating it on first use. */
  get(name: string): RandomStream {
    return (this.#entries.get(name) ?? this.#add(name, createGenerator(this.#seed, name))).stream;
  }

  /** Restarts all existing and future streams with another seed. */
  reseed(seed: string): void {
    this.#seed = seed;
    for (const [name, entry] of this.#entries) entry.generator = createGenerator(seed, name);
  }

  snapshot(): StreamsSnapshot {
    const states = new Float64Array(this.#entries.size * STATE_LENGTH);
    let offset = 0;
    for (const { generator } of this.#entries.values()) {
      const { c, s0, s1, s2 } = generator.state();
      states.set([c, s0, s1, s2], offset);
      offset += STATE_LENGTH;
    }
    return { seed: this.#seed, names: Array.from(this.#entries.keys()), states };
  }

  static restore({ seed, names, states }: StreamsSnapshot): RandomStreams {
    const streams = new RandomStreams(seed);
    names.forEach((name, index) => {
      const at = index * STATE_LENGTH;
      const state = { c: states[at]!, s0: states[at + 1]!, s1: states[at + 2]!, s2: states[at + 3]! };
      streams.#add(name, alea("", { state }));
    });
    return streams;
  }

  #add(name: string, generator: AleaGenerator): Entry {
    const entry: Entry = { generator, stream: () => entry.generator() };
    this.#entries.set(name, entry);
    return entry;
  }
}

/**
 * Seeds Alea with a hash, because its own seeding barely separates strings that differ in their last character. Without the hash, the first
 * draws of `timer:n1` to `timer:n4` are correlated, which causes too many split votes (findings/seedrandom-alea-similar-seeds.sh).
 */
function createGenerator(seed: string, name: string): AleaGenerator {
  return alea(hashValue(`${seed}/${name}`), { state: true });
}
