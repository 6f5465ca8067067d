import { expect, it } from "vitest";
import { Budget } from "../../../src/checkers/budget.ts";
import { isCounterConsistent } from "../../../src/checkers/sets/counters.ts";
import { toOperations, type Operation } from "../../../src/history/index.ts";
import { entriesOf } from "../entries.ts";

it("is undecided if the budget runs out while the last read is checked", () => {
  const operations = toOperations(entriesOf("0 invoke add 1\n0 ok add 1\n1 invoke read\n1 ok read 1"));
  const counter = { amountOf: ({ f }: Operation) => (f === "add" ? 1 : undefined), initialOf: () => 0 };
  const check = (steps: number): boolean | undefined =>
    isCounterConsistent(
      operations,
      counter,
      (_, budget) => void budget.spend(steps),
      new Budget({ maxSteps: 10_000 }),
    );
  expect([check(1), check(20_000)]).toEqual([true, undefined]);
});
