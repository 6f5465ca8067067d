import { expect, it } from "vitest";
import { FuzzRandom } from "../../../src/experiments/fuzz/random.ts";
import { plainPasses, type Plain } from "./plain-passes.ts";
import { shrink } from "../../../src/experiments/shrink/shrink.ts";

/**
 * A problem from https://github.com/jlink/shrinking-challenge: a failure predicate, a generator and the expected
 * minimum.
 */
interface Challenge {
  readonly fails: (value: Plain) => boolean;
  readonly draw: (random: FuzzRandom) => Plain;
  readonly smallest: Plain;
}

const listOf = (length: number, max: number, random: FuzzRandom): number[] =>
  Array.from({ length }, () => random.between(0, max));

const challenges: Readonly<Record<string, Challenge>> = {
  // Property: each element is an index into the list, and no two elements point at each other.
  coupling: {
    draw(random) {
      const length = random.between(1, 12);
      return listOf(length, length - 1, random);
    },
    fails(value) {
      const list = value as readonly number[];
      return (
        list.every((place) => place < list.length) &&
        list.some((place, index) => place !== index && list[place] === index)
      );
    },
    smallest: [1, 0],
  },
  // Property: after the first occurrence of a value is removed, the list no longer contains the value.
  deletion: {
    draw(random) {
      const length = random.between(1, 20);
      return [listOf(length, 30, random), random.below(length)];
    },
    fails(value) {
      const [list, place] = value as readonly [readonly number[] | undefined, number | undefined];
      if (!Array.isArray(list) || typeof place !== "number" || place >= list.length) return false;
      return (list as readonly number[]).filter((one) => one === list[place]).length > 1;
    },
    smallest: [[0, 0], 0],
  },
  "length list": {
    draw: (random) => listOf(random.between(1, 100), 1_000, random),
    fails: (value) => (value as readonly number[]).some((one) => one >= 900),
    smallest: [900],
  },
};

it.each(Object.entries(challenges))(
  "%s shrinks to the same minimum from 100 starting values",
  (name, challenge) => {
    const { draw, fails, smallest } = challenge;
    const random = new FuzzRandom("1", name);
    const ends = new Set<string>();
    for (let starts = 0; starts < 100;) {
      const start = draw(random);
      if (!fails(start)) continue;
      starts++;
      ends.add(JSON.stringify(shrink(start, fails, plainPasses).value));
    }
    expect([...ends]).toEqual([JSON.stringify(smallest)]);
  },
);
