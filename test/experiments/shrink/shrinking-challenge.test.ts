import { expect, it } from "vitest";
import { FuzzRandom } from "../../../src/experiments/fuzz/random.ts";
import { plainPasses, type Plain } from "./plain-passes.ts";
import { shrink } from "../../../src/experiments/shrink/shrink.ts";

/** Of https://github.com/jlink/"shrinking-challenge": what fails, and how a value is drawn. */
interface Challenge {
  readonly fails: (value: Plain) => boolean;
  readonly draw: (luck: FuzzRandom) => Plain;
  readonly smallest: Plain;
}

const listOf = (length: number, most: number, luck: FuzzRandom): number[] =>
  Array.from({ length }, () => luck.between(0, most));

const challenges: Readonly<Record<string, Challenge>> = {
  // Each element is a place in the list; no two may point at each other.
  coupling: {
    draw(luck) {
      const length = luck.between(1, 12);
      return listOf(length, length - 1, luck);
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
  // Removing the first element of that value leaves none of it.
  deletion: {
    draw(luck) {
      const length = luck.between(1, 20);
      return [listOf(length, 30, luck), luck.below(length)];
    },
    fails(value) {
      const [list, place] = value as readonly [readonly number[] | undefined, number | undefined];
      if (!Array.isArray(list) || typeof place !== "number" || place >= list.length) return false;
      return (list as readonly number[]).filter((one) => one === list[place]).length > 1;
    },
    smallest: [[0, 0], 0],
  },
  "length list": {
    draw: (luck) => listOf(luck.between(1, 100), 1_000, luck),
    fails: (value) => (value as readonly number[]).some((one) => one >= 900),
    smallest: [900],
  },
};

it.each(Object.entries(challenges))(
  "%s ends in the same smallest value from 100 starts",
  (name, challenge) => {
    const { draw, fails, smallest } = challenge;
    const luck = new FuzzRandom("1", name);
    const ends = new Set<string>();
    for (let starts = 0; starts < 100;) {
      const start = draw(luck);
      if (!fails(start)) continue;
      starts++;
      ends.add(JSON.stringify(shrink(start, fails, plainPasses).value));
    }
    expect([...ends]).toEqual([JSON.stringify(smallest)]);
  },
);
