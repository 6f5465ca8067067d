import { RandomStreams, type RandomStream } from "../../scenario/index.ts";

/** The fuzzer's source of random choices, determined by a seed and a stream name. */
export class FuzzRandom {
  readonly #random: RandomStream;

  constructor(seed: string, name: string) {
    this.#random = new RandomStreams(seed).get(name);
  }

  /** Returns true with the given probability. */
  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  /** Returns an integer in [0, count). */
  below(count: number): number {
    return Math.floor(this.#random() * count);
  }

  /** Returns an integer between the bounds, inclusive. */
  between(low: number, high: number): number {
    return low + this.below(high - low + 1);
  }

  pick<T>(list: readonly T[]): T {
    return list[this.below(list.length)]!;
  }

  /** Returns a nonempty random subset, in the original order. Each item is included with probability 0.5. */
  subset<T>(list: readonly T[]): readonly T[] {
    const drawn = list.filter(() => this.chance(0.5));
    return drawn.length > 0 ? drawn : [this.pick(list)];
  }

  /** Picks a key in proportion to its weight. At least one weight must be positive. */
  weighted<K extends string>(weights: Readonly<Partial<Record<K, number>>>): K {
    const entries = (Object.entries(weights) as [K, number][]).filter(([, weight]) => weight > 0);
    let at = this.#random() * entries.reduce((sum, [, weight]) => sum + weight, 0);
    return (entries.find(([, weight]) => (at -= weight) < 0) ?? entries.at(-1)!)[0];
  }

  /** Returns a roughly log-uniform duration in microseconds, rounded to whole milliseconds. */
  logUniformUs(minUs: number, maxUs: number): number {
    let doublings = 0;
    while (minUs * (1 << (doublings + 1)) <= maxUs) doublings++;
    const us = minUs * (1 << this.below(doublings + 1)) * (1 + this.#random());
    return roundToMs(Math.min(us, maxUs));
  }

  /** Returns a duration that is log-uniform (usually short) or uniform (usually long), with equal probability. */
  durationUs(minUs: number, maxUs: number): number {
    if (this.chance(0.5)) return this.logUniformUs(minUs, maxUs);
    return roundToMs(minUs + this.#random() * Math.max(0, maxUs - minUs));
  }
}

/**
 * Rounds microseconds to whole milliseconds, and to at least 1 ms. This keeps times readable and is still finer than
 * message latencies.
 */
export function roundToMs(us: number): number {
  return Math.max(1, Math.round(us / 1_000)) * 1_000;
}
