import { expect, test } from "vitest";
import { weakerThan, type LevelResult } from "../../../src/checkers/index.ts";
import {
  mapLevelsOf,
  nextLevelToCheck,
  strongestHeld,
  withImpliedResults,
  type Results,
} from "../../../src/checkers/hierarchy.ts";

const families = ["objects", "transactions"] as const;

/**
 * Checks levels one at a time against a history that satisfies exactly the levels for which `holds` is true. Returns
 * the results and the levels that were checked.
 */
function evaluateFamily(
  family: (typeof families)[number],
  holds: (name: string) => boolean,
): [Results, string[]] {
  let results: Results = {};
  const queried: string[] = [];
  for (
    let next = nextLevelToCheck(family, results);
    next !== undefined;
    next = nextLevelToCheck(family, results)
  ) {
    queried.push(next);
    const result: LevelResult = { verdict: holds(next) ? "valid" : "invalid", why: "so it is" };
    results = withImpliedResults(family, { ...results, [next]: result });
  }
  return [results, queried];
}

test.each(families)(
  "determines every level of %s correctly, whichever is the strongest that holds",
  (family) => {
    const levels = mapLevelsOf(family);
    for (const { name: held } of levels) {
      const holds = (name: string): boolean => name === held || weakerThan(levels, held).includes(name);
      const [results] = evaluateFamily(family, holds);
      expect(Object.keys(results).toSorted()).toEqual(levels.map(({ name }) => name).toSorted());
      for (const { name } of levels)
        expect(results[name]!.verdict, name).toBe(holds(name) ? "valid" : "invalid");
      expect(strongestHeld(family, results)).toEqual([held]);
    }
  },
);

test("checks nothing else if the strongest level holds", () => {
  const [results, queried] = evaluateFamily("objects", () => true);
  expect(queried).toEqual(["linearizable"]);
  expect(results["pram"]).toMatchObject({ verdict: "valid", follows: "linearizable" });
});

test("checks expensive levels last, and skips them if a weaker level is violated", () => {
  const [results, queried] = evaluateFamily("objects", (name) => name === "monotonic-reads");
  expect(queried).not.toContain("sequential");
  expect(results["sequential"]).toMatchObject({ verdict: "invalid" });
  expect(results["sequential"]!.follows).toBeDefined();
  const [, all] = evaluateFamily("objects", (name) => name !== "linearizable");
  expect(all.slice(0, 2)).toEqual(["linearizable", "read-your-writes"]);
  expect(all.at(-1)).toBe("sequential");
});

test("derives nothing from an unknown verdict", () => {
  const unknown = withImpliedResults("objects", { linearizable: { verdict: "unknown", why: "no time" } });
  expect(Object.keys(unknown)).toEqual(["linearizable"]);
});

test("replaces an unknown verdict with one that another result implies", () => {
  const unknown = { verdict: "unknown", why: "no time" } as const;
  const broken = { verdict: "invalid", why: "so it is" } as const;
  const results = withImpliedResults("transactions", { serializable: unknown, "read-atomic": broken });
  expect(results["serializable"]).toMatchObject({ verdict: "invalid", follows: "read-atomic" });
  expect(results["read-committed"]).toBeUndefined();
});

test("reports several strongest models if they are incomparable", () => {
  const [results] = evaluateFamily("objects", (name) => name !== "linearizable" && name !== "sequential");
  expect(strongestHeld("objects", results)).toEqual(["causal-memory", "causal-convergence"]);
});
