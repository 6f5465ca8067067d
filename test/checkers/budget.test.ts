import { describe, expect, it } from "vitest";
import { checkLinearizable, models, type AnyModel } from "../../src/checkers/index.ts";
import { toOperations, type HistoryEntry } from "../../src/history/index.ts";
import { entriesOf } from "./entries.ts";

/**
 * Returns eight concurrent enqueues, followed by dequeues of which the last duplicates the first. This forces the
 * search to try every order.
 */
function hardHistory(key: string): HistoryEntry[] {
  const clients = [0, 1, 2, 3, 4, 5, 6, 7];
  const text = [
    ...clients.map((client) => `${client} invoke enqueue ${client}`),
    ...clients.map((client) => `${client} ok enqueue ${client}`),
    ...clients.map((client) => `${client} invoke dequeue`),
    ...clients.map((client) => `${client} ok dequeue ${client % 7}`),
  ];
  return entriesOf(text.join("\n"), key);
}

const hard = toOperations(hardHistory("x"));
/** Disable the queue's fast path, which would decide the history without a search. */
const model: AnyModel = { ...models["queue"]!, decide: () => undefined };

describe("an exhausted budget gives unknown and names the limit", () => {
  it("steps", () => {
    const result = checkLinearizable(hard, model, { maxSteps: 50 });
    expect(result).toMatchObject({ verdict: "unknown", budget: { kind: "steps", limit: 50 } });
    expect(result.steps).toBeLessThanOrEqual(50);
  });

  it("memory", () => {
    expect(checkLinearizable(hard, model, { maxBytes: 10_000 })).toMatchObject({
      verdict: "unknown",
      budget: { kind: "memory", limit: 10_000 },
    });
  });

  it("stop request", () => {
    let polls = 0;
    const result = checkLinearizable(hard, model, { shouldStop: () => ++polls > 0 });
    expect(result).toMatchObject({ verdict: "unknown", budget: { kind: "stopped" } });
  });

  it("the same history is invalid with a sufficient budget", () => {
    expect(checkLinearizable(hard, model).verdict).toBe("invalid");
  });
});

it("an invalid key ends the check before a hard key exhausts the budget", () => {
  const bad = entriesOf("50 invoke dequeue\n50 ok dequeue 1", "y");
  const operations = toOperations([...hardHistory("x"), ...bad]);
  const result = checkLinearizable(operations, model, { maxSteps: 200 });
  expect(result).toMatchObject({ verdict: "invalid", witness: { key: "y" } });
});
