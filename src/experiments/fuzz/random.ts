import { RandomStreams, type RandomStream } from "../../scenario/index.ts";

/** Random choices of a search, each decided by the seed and the name that it was made with. */
export class Luck {
  readonly #random: RandomStream;

  constructor(seed: string, name: string) {
    this.#random = new RandomStreams(seed).get(name);
  }

  /** True in this share of cases. */
  chance(share: number): boolean {
    return this.#random() < share;
  }

  /** A whole number from 0 to `count` − 1. */
  below(count: number): number {
    return Math.floor(this.#random() * count);
  }

  /** A whole number, both ends included. */
  between(least: number, most: number): number {
    return least + this.below(most - least + 1);
  }

  pick<T>(list: readonly T[]): T {
    return list[this.below(list.length)]!;
  }

  /** Some of them in their order, each as likely in as out; at least one. */
  some<T>(list: readonly T[]): readonly T[] {
    const drawn = list.filter(() => this.chance(0.5));
    return drawn.length > 0 ? drawn : [this.pick(list)];
  }

  /** In proportion to their weights, of which one at least is more than 0. */
  weighted<K extends string>(weights: Readonly<Partial<Record<K, number>>>): K {
    const entries = (Object.entries(weights) as [K, number][]).filter(([, weight]) => weight > 0);
    let at = this.#random() * entries.reduce((sum, [, weight]) => sum + weight, 0);
    return (entries.find(([, weight]) => (at -= weight) < 0) ?? entries.at(-1)!)[0];
  }

  /** A time in whole ms, µs: each doubling from the least to the most is as likely as another. */
  spanUs(leastUs: number, mostUs: number): number {
    let doublings = 0;
    while (leastUs * (1 << (doublings + 1)) <= mostUs) doublings++;
    const us = leastUs * (1 << this.below(doublings + 1)) * (1 + this.#random());
    return wholeMs(Math.min(us, mostUs));
  }

  /** Half of the times as `spanUs`, mostly short; the others anywhere between, mostly long. */
  lengthUs(leastUs: number, mostUs: number): number {
    if (this.chance(0.5)) return this.spanUs(leastUs, mostUs);
    return wholeMs(leastUs + this.#random() * Math.max(0, mostUs - leastUs));
  }
}

/** At least 1 ms: times that people can read, and still shorter than any message takes. */
export function wholeMs(us: number): number {
  return Math.max(1, Math.round(us / 1_000)) * 1_000;
}
