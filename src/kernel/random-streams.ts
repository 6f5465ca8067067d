import { createDigest, lowerWord, mixJoined, upperWord, type Digest } from "../base/index.ts";
import { seedAll, seedAlea, stepAlea } from "./alea.ts";

/** One stream's state: four numbers of `states`, from `at` on. */
export interface StreamState {
  readonly states: Float64Array;
  readonly at: number;
}

/** Draws from [0, 1), 32 bits of randomness each. It is its own state, too. */
export type RandomStream = (() => number) & StreamState;

/** The state of all streams that are known so far: names in order of first use, four numbers each. */
export interface StreamsSnapshot {
  /** The seed of streams that are first drawn from later. */
  readonly seed: string;
  readonly names: readonly string[];
  readonly states: Float64Array;
}

/** Numbers that make up a stream's state, in this order: c, s0, s1, s2. */
const WIDTH = 4;
const PAGE_STREAMS = 256;
const NO_PAGE = new Float64Array(0);
const MOST_KEPT = 128;

/**
 * One random stream per purpose, by name (`link:n1>n2`, `timer:n3`, `client:c1`, `fault`). A stream is seeded
 * with the run's seed and its own name, so a draw in one never shifts another and two variants of a
 * scenario share their luck. Alea (J. Baagøe): one multiplication a draw.
 *
 * Alea is seeded with a hash of the text. Its own seeding hardly tells texts apart that differ in their last character:
 * for one seed in 200 the first draws of `timer:n1` to `timer:n4` were within 0.001 of each other, and 0.5% of
 * elections split their votes where theory has 0.06%.
 *
 * A stream's state lives with the others' in one typed array. Four boxed numbers a stream cost a cache miss each
 * where a thousand nodes draw in turn, and a checkpoint copies the array as it is.
 */
export class RandomStreams {
  #seed: string;
  readonly #streams = new Map<string, StreamState>();
  readonly #pages: Float64Array[] = [];
  /** The last page. */
  #page: Float64Array = NO_PAGE;

  constructor(seed: string) {
    this.#seed = seed;
  }

  /** True when giving them another seed costs less than making those anew that the next run needs. */
  get areFew(): boolean {
    return this.#streams.size <= MOST_KEPT;
  }

  /** A stream to be kept and drawn from at any time. */
  get(name: string): RandomStream {
    const { states, at } = this.find(name);
    return Object.assign(() => stepAlea(states, at), { states, at });
  }

  /** A stream's state, for draws through `drawUs` and `stepAlea`. */
  find(name: string): StreamState {
    const known = this.#streams.get(name);
    if (known !== undefined) return known;
    const at = this.#nextOffset();
    const digest = digestOf(`${this.#seed}/`, name);
    seedAlea(this.#page, at, upperWord(digest), lowerWord(digest));
    return this.#add(name, at);
  }

  /** From here on all streams, those of which nobody has drawn yet too, are those of another seed. */
  reseed(seed: string): void {
    this.#seed = seed;
    const before = `${seed}/`;
    const words: number[] = [];
    for (const name of this.#streams.keys()) {
      const digest = digestOf(before, name);
      // As signed numbers these are small ones to V8, whose bits are at hand.
      words.push(upperWord(digest) | 0, lowerWord(digest) | 0);
    }
    this.#pages.forEach((page, index) => {
      seedAll(page, words.slice(index * 2 * PAGE_STREAMS, (index + 1) * 2 * PAGE_STREAMS));
    });
  }

  snapshot(): StreamsSnapshot {
    const states = new Float64Array(this.#streams.size * WIDTH);
    this.#pages.forEach((page, index) => {
      const start = index * PAGE_STREAMS * WIDTH;
      states.set(page.subarray(0, states.length - start), start);
    });
    return { seed: this.#seed, names: Array.from(this.#streams.keys()), states };
  }

  static restore({ seed, names, states }: StreamsSnapshot): RandomStreams {
    const streams = new RandomStreams(seed);
    names.forEach((name, index) => {
      const at = streams.#nextOffset();
      streams.#page.set(states.subarray(index * WIDTH, (index + 1) * WIDTH), at);
      streams.#add(name, at);
    });
    return streams;
  }

  /** The offset of the next stream's state in the last page. */
  #nextOffset(): number {
    const index = this.#streams.size % PAGE_STREAMS;
    if (index === 0) {
      this.#page = new Float64Array(PAGE_STREAMS * WIDTH);
      this.#pages.push(this.#page);
    }
    return index * WIDTH;
  }

  #add(name: string, at: number): StreamState {
    const stream = { states: this.#page, at };
    this.#streams.set(name, stream);
    return stream;
  }
}

/** The digest that seeds a stream: of the run's seed, with a slash behind it, and the stream's name. */
function digestOf(seed: string, name: string): Digest {
  const digest = createDigest();
  mixJoined(digest, seed, name);
  return digest;
}
