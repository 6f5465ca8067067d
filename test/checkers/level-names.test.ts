import { expect, test } from "vitest";
import { LEVEL_NAMES, levelsOf } from "../../src/checkers/index.ts";

test.each(["objects", "transactions"] as const)(
  "the consistency models for %s match the names that scenarios accept",
  (family) => {
    expect(LEVEL_NAMES[family]).toEqual(levelsOf(family).map(({ name }) => name));
  },
);
