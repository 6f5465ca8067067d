import { expect, it } from "vitest";
import { failedCasHistory, repeatingHistory } from "../../bench/models/growing-histories.ts";
import { checkLevels, models } from "../../src/checkers/index.ts";
import { toOperations, type HistoryEntry } from "../../src/history/index.ts";

function verdictsOf(
  entries: readonly HistoryEntry[],
  model: string,
  levels: readonly string[],
): Record<string, string> {
  const { results } = checkLevels(toOperations(entries), models[model]!, levels, { maxSteps: 2_000_000 });
  return Object.fromEntries(Object.entries(results).map(([name, { verdict }]) => [name, verdict]));
}

it("decides a history with thousands of failed cas operations and a stale read within the step budget", () => {
  expect(verdictsOf(failedCasHistory(20_000), "cas-register", ["linearizable", "sequential"])).toEqual({
    linearizable: "invalid",
    sequential: "valid",
  });
});

it("decides a register history that writes a few values hundreds of times within the step budget", () => {
  expect(verdictsOf(repeatingHistory(600), "register", ["sequential", "causal"])).toEqual({
    sequential: "valid",
    causal: "valid",
  });
});
