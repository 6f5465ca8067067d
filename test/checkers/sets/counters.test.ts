import { expect, it } from "vitest";
import { checkLevels, models } from "../../../src/checkers/index.ts";
import { toOperations, type HistoryEntry } from "../../../src/history/index.ts";
import * as brute from "../objects/brute-levels.ts";
import { createDraw, type Draw } from "../random-history.ts";

/** Generates a counter history in which each read reflects most of the earlier increments. */
function drawCounters(draw: Draw): HistoryEntry[] {
  const added: number[] = [];
  return Array.from({ length: 4 + draw(3) }, () => {
    const process = draw(3);
    const isRead = draw(2) === 0;
    const input = 1 + draw(2);
    const seen = added.filter(() => draw(4) > 0).reduce((sum, one) => sum + one, 0);
    if (!isRead) added.push(input);
    const base = { process, key: "x", f: isRead ? "read" : "add" };
    return [
      { ...base, type: "invoke" as const, value: isRead ? null : input },
      { ...base, type: "ok" as const, value: isRead ? seen : input },
    ];
  }).flat();
}

it.each([
  ["sequential", brute.sequential],
  ["causal-memory", brute.causalMemory],
  ["causal-convergence", brute.causalConvergence],
  ["causal", brute.causal],
  ["pram", brute.pram],
] as const)("%s of counters agrees with brute force", (name, level) => {
  let valid = 0;
  const count = 120;
  for (let seed = 0; seed < count; seed++) {
    const operations = toOperations(drawCounters(createDraw(seed)));
    const expected = brute.holds(level, operations, "0");
    const { verdict } = checkLevels(operations, models["counter"]!, [name]).results[name]!;
    expect({ seed, verdict }).toEqual({ seed, verdict: expected ? "valid" : "invalid" });
    if (expected) valid++;
  }
  expect(Math.min(valid, count - valid)).toBeGreaterThan(count / 40);
});

it("a partitioned counter is causally but not sequentially consistent", () => {
  const call = (process: number, f: string, value: number): HistoryEntry[] => [
    { process, f, type: "invoke", value: f === "read" ? null : value },
    { process, f, type: "ok", value },
  ];
  const entries = [
    call(0, "add", 1),
    call(1, "add", 2),
    call(0, "read", 1),
    call(1, "read", 2),
    call(0, "read", 3),
  ];
  const { results } = checkLevels(toOperations(entries.flat()), models["counter"]!, "all");
  expect(results["sequential"]!.verdict).toBe("invalid");
  for (const name of ["causal-memory", "causal-convergence", "causal", "pram", "read-your-writes"])
    expect(results[name]!.verdict).toBe("valid");
});
