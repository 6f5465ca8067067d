import type seedrandom from "seedrandom";
import alea from "seedrandom/lib/alea.js";
import { exp, hashValue, ln } from "../base/index.ts";

/** Returns the next uniform number in [0, 1), with 32 bits of randomness. */
export type RandomStream = () => number;

/** The state of the streams that a run has used. */
export interface StreamsSnapshot {
  /** The seed for streams that are first used after the snapshot. */
  readonly seed: string;
  /** Stream names in order of first use. */
  readonly names: readonly string[];
  /**
   * The internal state of each stream's Alea random number generator: four numbers per stream, which `seedrandom` calls
   * c, s0, s1 and s2. A typed array keeps checkpoints small.
   */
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

/**
 * Samples exponential and normal distributions with the ziggurat method (Marsaglia & Tsang 2000, with Doornik's
 * separate uniforms for layer and position). A sample costs about one multiplication and one comparison, whereas
 * inversion needs a logarithm. The tables use the deterministic `ln` and `exp`, so samples are bit-identical in every
 * JavaScript engine.
 */
const LAYERS = 256;

/**
 * Constants of the ziggurat method for the densities e^-x and e^(-x²/2). The method covers a density curve with 256
 * stacked horizontal layers of equal `area`. `tail` is the x at which the bottom layer's rectangle ends and the
 * distribution's unbounded tail begins.
 */
const EXPONENTIAL = { tail: 7.69711747013105, area: 0.003949659822581557 };
const NORMAL = { tail: 3.6541528853610088, area: 0.00492867323399 };

const exponentialX = layers(
  EXPONENTIAL.tail,
  EXPONENTIAL.area,
  (x) => exp(-x),
  (y) => -ln(y),
);
const exponentialY = Float64Array.from(exponentialX, (x) => exp(-x));
const normalX = layers(
  NORMAL.tail,
  NORMAL.area,
  (x) => exp(-0.5 * x * x),
  (y) => Math.sqrt(-2 * ln(y)),
);
const normalY = Float64Array.from(normalX, (x) => exp(-0.5 * x * x));

/** Samples the exponential distribution with mean 1. */
export function drawExponential(random: RandomStream): number {
  let tailOffset = 0;
  for (;;) {
    const scaled = random() * LAYERS;
    const layer = scaled | 0;
    const x = random() * exponentialX[layer]!;
    if (x < exponentialX[layer + 1]!) return tailOffset + x;
    if (layer === 0) {
      tailOffset += EXPONENTIAL.tail;
    } else if (isUnderCurve(exponentialY, layer, random(), exp(-x))) {
      return tailOffset + x;
    }
  }
}

/** Samples the standard normal distribution. */
export function drawNormal(random: RandomStream): number {
  for (;;) {
    const scaled = random() * LAYERS;
    const layer = scaled | 0;
    const x = (2 * random() - 1) * normalX[layer]!;
    if (Math.abs(x) < normalX[layer + 1]!) return x;
    if (layer === 0) return drawNormalTail(random, x < 0);
    if (isUnderCurve(normalY, layer, random(), exp(-0.5 * x * x))) return x;
  }
}

/** Samples the tail of the normal distribution (Marsaglia 1964). */
function drawNormalTail(random: RandomStream, negative: boolean): number {
  for (;;) {
    const x = -ln(1 - random()) / NORMAL.tail;
    const y = -ln(1 - random());
    if (2 * y >= x * x) return negative ? -NORMAL.tail - x : NORMAL.tail + x;
  }
}

function isUnderCurve(heights: Float64Array, layer: number, uniform: number, density: number): boolean {
  const lower = heights[layer]!;
  return lower + uniform * (heights[layer + 1]! - lower) < density;
}

/**
 * Builds the table for ziggurat sampling: the widths of 256 rectangles of equal `area`, stacked from bottom to top to
 * cover the curve `density`. x[1] is `tail`, and x[256] is 0.
 *
 * The bottom layer includes the distribution's unbounded tail, so x[0] is the width that a rectangle of the same area
 * would have.
 */
function layers(
  tail: number,
  area: number,
  density: (x: number) => number,
  inverse: (y: number) => number,
): Float64Array {
  const x = new Float64Array(LAYERS + 1);
  x[0] = area / density(tail);
  x[1] = tail;
  for (let layer = 2; layer < LAYERS; layer++) {
    x[layer] = inverse(area / x[layer - 1]! + density(x[layer - 1]!));
  }
  x[LAYERS] = 0;
  return x;
}
