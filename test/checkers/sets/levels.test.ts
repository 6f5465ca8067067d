import { describe, expect, it } from "vitest";
import { checkLevels, models, OBJECT_LEVELS, weakerThan } from "../../../src/checkers/index.ts";
import { toOperations, type Operation, type Value } from "../../../src/history/index.ts";
import { entriesOf } from "../entries.ts";
import * as brute from "../objects/brute-levels.ts";
import { createDraw } from "../random-history.ts";
import * as sessions from "./small-sets.ts";
import { scaledRuns } from "../../thorough.ts";

const orders = {
  sequential: brute.sequential,
  "causal-memory": brute.causalMemory,
  "causal-convergence": brute.causalConvergence,
  causal: brute.causal,
  pram: brute.pram,
};
const guarantees = {
  "writes-follow-reads": sessions.writesFollowReads,
  "monotonic-reads": sessions.monotonicReads,
  "monotonic-writes": sessions.monotonicWrites,
  "read-your-writes": sessions.readYourWrites,
};
const levels: Record<string, (operations: readonly Operation[]) => boolean> = {
  ...guarantees,
  ...Object.fromEntries(
    Object.entries(orders).map(([name, level]) => [
      name,
      (operations: readonly Operation[]) => brute.holds(level, operations, ""),
    ]),
  ),
};

/**
 * Each test compares the checker with the brute-force definitions on the same small random histories. A failure prints
 * the seed. Rare violations require the longer histories.
 */
describe.each([
  ["sets, no element twice", 150, 0, 4],
  ["sets with few elements", 150, 2, 4],
  ["longer histories of sets", 400, 0, 12],
  ["longer histories of few elements", 300, 4, 10],
] as const)("%s", (_, count, values, least) => {
  const histories = Array.from({ length: scaledRuns(count) }, (__, seed) => {
    const draw = createDraw(seed * 7 + values);
    const shape = { operations: least + draw(3), processes: 2 + draw(2), keys: 1 + draw(2), values };
    return {
      seed,
      operations: toOperations(sessions.drawSets({ ...shape, missing: 10 + draw(3) * 15 }, draw)),
    };
  });
  const selected = Object.entries(levels).filter(([name]) => least < 10 || name in guarantees);

  it.each(selected)("%s agrees with brute force", (name, level) => {
    let valid = 0;
    for (const { seed, operations } of histories) {
      const expected = level(operations);
      const { verdict } = checkLevels(operations, models["set"]!, [name]).results[name]!;
      expect({ seed, verdict }).toEqual({ seed, verdict: expected ? "valid" : "invalid" });
      if (expected) valid++;
    }
    if (!(name in guarantees) || least > 9)
      expect(Math.min(valid, histories.length - valid)).toBeGreaterThan(histories.length / 40);
  });

  it("returns small witnesses that are violations on their own", () => {
    for (const { seed, operations } of histories) {
      const { results } = checkLevels(operations, models["set"]!, "all");
      for (const [name, level] of selected) {
        const { witness } = results[name]!;
        if (witness === undefined) continue;
        const isViolated = !level(withoutOthers(witness.operations, operations));
        expect({ seed, name, isViolated }).toEqual({ seed, name, isViolated: true });
        if (values === 0) expect(witness.operations.length).toBeLessThan(9);
      }
    }
  });

  it("respects the hierarchy of consistency models", () => {
    for (const { seed, operations } of histories) {
      const { results } = checkLevels(operations, models["set"]!, "all");
      for (const { name } of OBJECT_LEVELS) {
        if (results[name]!.verdict !== "valid") continue;
        const weaker = weakerThan(OBJECT_LEVELS, name).map((one) => results[one]!.verdict);
        expect({ seed, name, weaker }).toEqual({ seed, name, weaker: weaker.map(() => "valid") });
      }
    }
  });
});

/** Returns the witness operations, removing from each read the elements that were added only outside the witness. */
function withoutOthers(some: readonly Operation[], all: readonly Operation[]): Operation[] {
  const isOther = (element: Value, key: string | undefined): boolean => {
    const isItsAdd = (one: Operation): boolean =>
      one.f === "add" && one.type !== "fail" && one.key === key && one.input === element;
    return all.some(isItsAdd) && !some.some(isItsAdd);
  };
  return some.map((operation, index) =>
    operation.f === "add"
      ? { ...operation, index }
      : {
          ...operation,
          index,
          output: (operation.output as Value[]).filter((element) => !isOther(element, operation.key)),
        },
  );
}

describe("a mergeable set", () => {
  const checkText = (text: string): ReturnType<typeof checkLevels>["results"] =>
    checkLevels(toOperations(entriesOf(text)), models["set"]!, "all").results;

  it("is causally but not sequentially consistent across a partition", () => {
    const results = checkText(`0 invoke add 1\n0 ok add 1\n1 invoke add 2\n1 ok add 2
      0 invoke read\n0 ok read [1]\n1 invoke read\n1 ok read [2]`);
    expect(results["sequential"]!.verdict).toBe("invalid");
    expect(results["sequential"]!.witness!.operations).toHaveLength(4);
    for (const { name } of OBJECT_LEVELS.slice(2)) expect(results[name]!.verdict).toBe("valid");
  });

  it("reports the causal chain from a missing add to the read", () => {
    const { causal } = checkText(`0 invoke add 1\n0 ok add 1\n1 invoke read\n1 ok read [1]
      1 invoke add 2\n1 ok add 2\n2 invoke read\n2 ok read [2]`);
    expect(causal!.why).toBe(
      "read = [2] by process 2 lacks add 1 by process 0, which is in its causal past, via read = [1] by process 1 and add 2 by process 1.",
    );
    expect(causal!.witness).toMatchObject({ pattern: "WriteCORead", operations: { length: 4 } });
  });
});
